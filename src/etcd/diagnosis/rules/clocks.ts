import { nameList } from '../../../lib/listed.ts';
import { judged, type Rule } from '../rule.ts';
import { unreached } from '../unreached.ts';

/** etcd tells its time to the second, and an answer may take one. */
const mostMs = 3000;

/** Leases and Raft need no clock, but logs, tokens and certificates do. */
export const clocks: Rule = (state) => {
  const { members } = state;
  const known = members.flatMap(({ name, clockAheadMs }) =>
    clockAheadMs === undefined ? [] : [{ name, clockAheadMs }],
  );
  if (known.length === 0) return { unseen: 'the clocks of the members' };
  const aheadMs = known.map(({ clockAheadMs }) => clockAheadMs);
  const ofMost = usualMs(aheadMs);
  const usual = ofMost ?? 0;
  const apartMs = Math.max(...aheadMs) - Math.min(...aheadMs);
  const wrong = known.filter(({ clockAheadMs }) => Math.abs(clockAheadMs - usual) > mostMs);
  const untold = [
    ...members.filter((each) => each.id !== undefined && each.clockAheadMs === undefined),
    ...unreached(state),
  ];
  return judged(
    wrong.map(({ name, clockAheadMs }) => {
      const by = `${Math.round(Math.abs(clockAheadMs - usual) / 1000)} s`;
      const off = `${by} ${clockAheadMs > usual ? 'ahead of' : 'behind'}`;
      // This machine may be its host, or the only other one that is right.
      const isLikeOwn = Math.abs(clockAheadMs) <= mostMs;
      const told = {
        why: `the clock of ${name}${isLikeOwn ? ', like that of this machine,' : ''} is ${off} ${ofMost === undefined ? 'that of this machine' : 'most members'}`,
        remedy:
          isLikeOwn || ofMost === undefined
            ? 'See on the hosts which side is right, for example with `chronyc tracking`, and synchronize the other with NTP'
            : `Synchronize it with NTP, for example with \`chronyc makestep\` on the host of ${name}`,
      };
      return { severity: 'warning', member: name, ...told };
    }),
    known.length === 1
      ? `the clock of the member is within ${mostMs / 1000} s of this machine's`
      : `the clocks of ${known.length} members agree within ${Math.ceil(Math.max(mostMs, apartMs) / 1000)} s`,
    untold.length > 0 && `the clock of ${nameList(untold)}`,
  );
};

/** How far most members are ahead of this machine. Undefined if no majority agrees. */
function usualMs(aheadMs: readonly number[]): number | undefined {
  const middle = aheadMs.toSorted((a, b) => a - b)[Math.floor(aheadMs.length / 2)] ?? 0;
  const { length } = aheadMs.filter((each) => Math.abs(each - middle) <= mostMs);
  return length > Math.max(1, aheadMs.length / 2) ? middle : undefined;
}
