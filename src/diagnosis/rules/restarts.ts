import { keepsRestarting, restartCount } from '../outages.ts';
import { defineRule, type Problem, unseenIn } from '../rule.ts';

/** A member that is stopped again and again answers in between, so it looks healthy. */
export const restarts = defineRule({
  name: 'restarts',
  summary: 'No member restarts',
  needs: ['watch'],
  judge: (state, members) => ({
    problems: members.flatMap((member): Problem | [] => {
      const times = restartCount(member);
      if (times === 0) return [];
      return {
        code: 'restarted',
        severity: keepsRestarting(member) ? 'failure' : 'warning',
        member: member.name,
        why: `${member.name} restarted${times > 1 ? ` ${times} times` : ''} while drill watched`,
        remedy:
          'If this was not planned, check the logs of etcd and its service, for example with `journalctl -u etcd`. systemd kills etcd if it does not report readiness in time: with `Type=notify`, `ExecStart` must start etcd directly, not through a shell',
      };
    }),
    gaps: unseenIn(state, ['restarted']),
    passed: 'no member restarted',
  }),
});
