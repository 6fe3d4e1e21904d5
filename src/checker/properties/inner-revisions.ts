import { describeResult } from '../describe.ts';
import { type Judgement, tell } from '../judgement.ts';
import { report } from '../result.ts';

/** Compares the header of each response with the results or events in it. */
export function checkInnerRevisions(judgement: Judgement): void {
  const { columns, findings } = judgement;
  for (const op of columns.misnumbered)
    tell(judgement, 'kv.revision-integrity', 'inner-revision', [op], () =>
      describeResult(columns, op, ', but a result in it has another revision'),
    );
  const { records, events, baseRevision, absentRevision } = columns;
  for (let record = 0; record < records.count; record += 1) {
    const last = records.firstEvent[record + 1]! - 1;
    const header = records.revision[record]!;
    if (last < records.firstEvent[record]! || header === absentRevision) continue;
    if (events.revision[last]! <= header) continue;
    report(
      findings['kv.revision-integrity'],
      'watch-header',
      [],
      records.receivedMs[record]!,
      () => {
        const { name } = columns.streams[records.stream[record]!]!;
        return `watch ${name} received an event of revision ${events.revision[last]! + baseRevision} in a response of revision ${header + baseRevision}`;
      },
    );
  }
}
