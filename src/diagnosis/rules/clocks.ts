import { defineRule, gapFor, type Problem } from '../rule.ts';

/** etcd tells its time to the second, and an answer may take one. */
const mostMs = 3000;

/** Leases and Raft need no clock, but logs, tokens and certificates do. */
export const clocks = defineRule({
  name: 'clocks',
  summary: 'The clocks of the members agree',
  needs: ['metrics'],
  judge(_, members) {
    const known = members.flatMap(({ name, metrics: { value } }) =>
      value.clockAheadMs === undefined ? [] : { name, aheadMs: value.clockAheadMs },
    );
    const untold = members.filter(({ metrics }) => metrics.value.clockAheadMs === undefined);
    const all = known.map(({ aheadMs }) => aheadMs);
    const ofMost = usualMs(all);
    const apartMs = Math.max(mostMs, Math.max(...all) - Math.min(...all));
    return {
      problems: known
        .filter(({ aheadMs }) => Math.abs(aheadMs - (ofMost ?? 0)) > mostMs)
        .map(({ name, aheadMs }) => problemOf(name, aheadMs, ofMost)),
      gaps: gapFor(untold, 'slow-answer', (names) => `the clock of ${names}`),
      passed:
        known.length === 1
          ? `the clock of the member is within ${mostMs / 1000} s of this machine's`
          : `the clocks of ${known.length} members agree within ${Math.ceil(apartMs / 1000)} s`,
    };
  },
});

function problemOf(name: string, aheadMs: number, ofMost: number | undefined): Problem {
  const offMs = aheadMs - (ofMost ?? 0);
  const off = `${Math.round(Math.abs(offMs) / 1000)} s ${offMs > 0 ? 'ahead of' : 'behind'}`;
  // This machine may be its host, or the only other one that is right.
  const isLikeOwn = Math.abs(aheadMs) <= mostMs;
  const isUndecided = isLikeOwn || ofMost === undefined;
  return {
    code: isUndecided ? 'clocks-differ' : 'wrong-clock',
    severity: 'warning',
    member: name,
    why: `the clock of ${name}${isLikeOwn ? ', like that of this machine,' : ''} is ${off} ${ofMost === undefined ? 'that of this machine' : 'most members'}`,
    remedy: isUndecided
      ? 'See on the hosts which side is right, for example with `chronyc tracking`, and synchronize the other with NTP'
      : `Synchronize it with NTP, for example with \`chronyc makestep\` on the host of ${name}`,
  };
}

/** How far most members are ahead of this machine. Undefined if no majority agrees. */
function usualMs(aheadMs: readonly number[]): number | undefined {
  const middle = aheadMs.toSorted((a, b) => a - b)[Math.floor(aheadMs.length / 2)] ?? 0;
  const { length } = aheadMs.filter((each) => Math.abs(each - middle) <= mostMs);
  return length > Math.max(1, aheadMs.length / 2) ? middle : undefined;
}
