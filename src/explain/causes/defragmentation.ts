import { lengthOf, type Span } from '../../facts/span.ts';
import { formatDuration } from '../../lib/duration.ts';
import type { Place } from '../events.ts';
import type { Facts } from '../facts.ts';
import type { Finding } from '../finding.ts';
import type { MemberLog } from '../logs.ts';

/** It is an incident only if requests or followers had to wait for it. */
export const defragmentation = (facts: Facts): Finding[] =>
  facts.members.flatMap((log) =>
    defragmentationsOf(log).flatMap((span): Finding | [] => {
      const { startMs, endMs } = span;
      const waited = [
        ...log.find('stuck-request', startMs + 1000, endMs + 1000),
        ...facts
          .failoversAt(startMs, endMs)
          .flatMap(({ former, evidence }) => (former === log.id ? evidence : [])),
      ];
      if (lengthOf(span) < 1000 || waited.length === 0) return [];
      return {
        cause: 'defragmentation',
        members: [log.id],
        startMs,
        endMs,
        what: `was defragmented for ${formatDuration(lengthOf(span))}`,
        why: 'A member answers no request while it defragments',
        evidence: [span, ...waited],
        remedy:
          'Defragment one member at a time, the leader last, and give clients the endpoints of all members',
      };
    }),
  );

/** Those that the log shows from their beginning to their end. */
export function defragmentationsOf({ events }: MemberLog): (Span & Place)[] {
  const marks = events.filter(({ kind }) =>
    ['defragmenting', 'defragmented', 'start'].includes(kind),
  );
  return marks.flatMap(({ kind, startMs, source, line }, index) => {
    const next = marks[index + 1];
    const isWhole = kind === 'defragmenting' && next?.kind === 'defragmented';
    return isWhole ? { startMs, endMs: next.endMs, source, line } : [];
  });
}
