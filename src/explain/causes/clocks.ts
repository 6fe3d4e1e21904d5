import { formatDuration } from '../../lib/duration.ts';
import type { Facts } from '../facts.ts';
import type { Finding } from '../finding.ts';

export const clocks = ({ clockOffsets, nameOf }: Facts): Finding[] =>
  clockOffsets.map(({ member, aheadMs, startMs, endMs, reports }) => {
    const by = formatDuration(Math.abs(aheadMs));
    const [first] = reports;
    return {
      cause: 'clocks',
      members: member === undefined ? [] : [member],
      startMs,
      endMs,
      what:
        member === undefined
          ? `The clock of ${nameOf(first.member)} was ${by} ahead of that of ${nameOf(first.peer)}`
          : `had a clock that was ${by} ${aheadMs > 0 ? 'ahead' : 'behind'}`,
      why: 'Several comparisons found the same difference. It causes no elections, but certificates and tokens depend on the time',
      evidence: [first, reports.at(-1) ?? first],
      remedy: 'Check the time synchronization of the hosts',
    };
  });
