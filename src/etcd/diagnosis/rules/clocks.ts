import { nameList } from '../../../lib/listed.ts';
import { judged, type Rule } from '../rule.ts';

/** etcd tells its time to the second, and an answer may take one. */
const mostMs = 3000;

/** Leases and Raft need no clock, but logs, tokens and certificates do. */
export const clocks: Rule = ({ members }) => {
  const known = members.flatMap(({ name, clockAheadMs }) =>
    clockAheadMs === undefined ? [] : [{ name, clockAheadMs }],
  );
  const sorted = known.toSorted((a, b) => a.clockAheadMs - b.clockAheadMs);
  const [slowest, fastest] = [sorted[0], sorted.at(-1)];
  if (slowest === undefined || fastest === undefined)
    return { unseen: 'the clocks of the members' };
  // Of two that differ, this machine's clock decides. If they agree, it may be the wrong one.
  const areAlike = known.length > 1 && fastest.clockAheadMs - slowest.clockAheadMs <= mostMs;
  const middle = sorted[Math.floor(sorted.length / 2)]?.clockAheadMs ?? 0;
  const usual = known.length > 2 || areAlike ? middle : 0;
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
