import { nameList } from '../../../lib/listed.ts';
import { judged, type Rule } from '../rule.ts';

/** etcd tells its time to the second, and an answer may take one. */
const mostMs = 3000;

/** Leases and Raft need no clock, but logs, tokens and certificates do. */
export const clocks: Rule = ({ members }) => {
  const known = members.flatMap(({ name, clockAheadMs }) =>
    clockAheadMs === undefined ? [] : [{ name, clockAheadMs }],
  );
  if (known.length === 0) return { unseen: 'the clocks of the members' };
  const usual = rightMs(known.map(({ clockAheadMs }) => clockAheadMs));
  const wrong = known.filter(({ clockAheadMs }) => Math.abs(clockAheadMs - usual) > mostMs);
  const untold = members.filter((each) => each.id !== undefined && each.clockAheadMs === undefined);
  return judged(
    wrong.map(({ name, clockAheadMs }) => ({
      severity: 'warning',
      member: name,
      why: `the clock of ${name} is ${Math.round(Math.abs(clockAheadMs - usual) / 1000)} s ${clockAheadMs > usual ? 'ahead' : 'behind'}`,
      remedy: `Synchronize it with NTP, for example with \`chronyc makestep\` on the host of ${name}`,
    })),
    known.length === 1
      ? `the clock of the member is within ${mostMs / 1000} s of this machine's`
      : `the clocks of ${known.length} members agree within ${mostMs / 1000} s`,
    untold.length > 0 && `the clock of ${nameList(untold)}`,
  );
};

/** How far the right time is ahead of this machine. Its clock is wrong only if the members leave no doubt. */
function rightMs(aheadMs: readonly number[]): number {
  const near = (ms: number): number =>
    aheadMs.filter((each) => Math.abs(each - ms) <= mostMs).length;
  const middle = aheadMs.toSorted((a, b) => a - b)[Math.floor(aheadMs.length / 2)] ?? 0;
  const agreeing = near(middle);
  const isOutvoted =
    agreeing === aheadMs.length || (near(0) === 0 && agreeing > aheadMs.length / 2);
  return agreeing > 1 && isOutvoted ? middle : 0;
}
