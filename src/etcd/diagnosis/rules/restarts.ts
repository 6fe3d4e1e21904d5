import { nameList } from '../../../lib/listed.ts';
import { unwatched } from '../compare-members.ts';
import { judged, type Rule } from '../rule.ts';
import type { MemberState } from '../state.ts';

/** A member that is stopped again and again answers in between, so it looks healthy. */
export const restarts: Rule = (state) => {
  const { members } = state;
  const untold = members.filter(({ hasRestarted }) => hasRestarted === undefined);
  if (untold.length === members.length) return unwatched(state);
  return judged(
    members
      .filter(({ hasRestarted }) => hasRestarted)
      .map(({ name, isLearner, starts = 1, hasRestarted }) => ({
        severity: keepsRestarting({ isLearner, starts, hasRestarted }) ? 'failure' : 'warning',
        member: name,
        why: `${name} restarted${starts > 1 ? ` ${starts} times` : ''} while drill watched`,
        remedy:
          'If this was not planned, check the logs of etcd and its service, for example with `journalctl -u etcd`. systemd kills etcd if it does not report readiness in time: with `Type=notify`, `ExecStart` must start etcd directly, not through a shell',
      })),
    'no member restarted',
    untold.length > 0 &&
      `${nameList(untold)}, which had no start time in the metrics on this port at the start or the end of the watch`,
  );
};

/** One restart may be planned, and no write waits for a learner. */
export const keepsRestarting = ({
  isLearner,
  hasRestarted = false,
  starts = 1,
}: Pick<MemberState, 'isLearner' | 'hasRestarted' | 'starts'>): boolean =>
  hasRestarted && starts > 1 && !isLearner;
