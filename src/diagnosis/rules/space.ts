import { bytes, sentenceCase } from '../../lib/format.ts';
import {
  fullFrom,
  howToAlignQuotas,
  ifLittleToFree,
  mostBelow,
  warnFrom,
} from '../database-size.ts';
import { howToRaiseQuota } from '../distribution.ts';
import { freeSpace } from '../free-space.ts';
import { quotaOf } from '../member-quota.ts';
import { answering, hasAlarm } from '../members.ts';
import { cannotTell, defineRule, gapFor, type Problem } from '../rule.ts';
import type { ClusterState, Status } from '../state.ts';

/** The largest request that etcd accepts by default, with a reserve. */
const requestBytes = 2 * 1024 ** 2;

/** A full database stops all writes. */
export const space = defineRule({
  name: 'space',
  summary: 'No database is close to its quota',
  needs: ['status'],
  judge(state, members) {
    // The alarm says it already.
    if (hasAlarm(state, 'NOSPACE')) return {};
    const known = answering(state).flatMap((member) => {
      const quota = quotaOf(member);
      return quota === undefined ? [] : { ...member, quota, share: member.dbSizeBytes / quota };
    });
    const [fullest] = known.toSorted((a, b) => b.share - a.share);
    // With `--listen-client-http-urls`, as in k3s and RKE2, they serve only gRPC.
    if (fullest === undefined)
      return cannotTell(
        'hidden-quota',
        'the quota of the database, because the client ports serve no metrics: `--on` with hosts or containers reads it',
      );
    const { name, share, quota } = fullest;
    const untold = members.filter((member) => quotaOf(member) === undefined);
    const gaps = gapFor(untold, 'quota', (names) => `the quota of ${names}`);
    if (quota === Infinity) return { gaps, passed: 'the databases have no quota' };
    const used = `${(100 * share).toFixed(share > 0.1 ? 0 : 1)}% of its quota of ${bytes(quota)}`;
    if (share < warnFrom) return { gaps, passed: `the fullest database uses ${used}` };
    const problem: Problem = {
      code: 'almost-full',
      severity: known.some((each) => isAlmostFull(each, each.quota)) ? 'failure' : 'warning',
      member: name,
      why: `the database of ${name} uses ${used}${mostBelow(state)}: nobody can write once it is full`,
      ...howToMakeRoom(state, quota),
    };
    return { problems: [problem], gaps };
  },
});

/** A file that is mostly free does not grow. But etcd refuses a request that does not fit between its size and the quota. */
function isAlmostFull({ dbSizeBytes, inUseBytes = dbSizeBytes }: Status, quota: number): boolean {
  const hasRoom = inUseBytes < dbSizeBytes / 2 && dbSizeBytes + requestBytes < quota;
  return dbSizeBytes / quota >= fullFrom && !hasRoom;
}

function howToMakeRoom(state: ClusterState, quota: number): Pick<Problem, 'remedy' | 'commands'> {
  const align = howToAlignQuotas(state);
  if (align !== undefined) return { remedy: align };
  const { room, how, commands, lacksRoom } = freeSpace(state);
  if (lacksRoom) return { remedy: `${room}. ${sentenceCase(how)}`, commands };
  const usual = `${sentenceCase(how)}, or ${howToRaiseQuota(state)}`;
  return { remedy: `${room}. ${ifLittleToFree(state, quota, how) ?? usual}`, commands };
}
