import { z } from 'zod';
import { listed } from '../lib/listed.ts';
import { observed, eventsOf, type RecordedRun } from '../record/journal/recorded-run.ts';
import { bytes } from '../lib/format.ts';
import { atTime, defineCheck, type Findings, measurement } from './assertion.ts';
import { membersAt } from '../facts/cluster.ts';

const series = 'etcd_mvcc_db_total_size_in_bytes';

const options = z.strictObject({ bytes: z.number() });

/**
 * Every member's database file stays at `bytes` or less, by its metrics of every second and its size before a defragmentation, although more than
 * that was written (`written` observations). Inconclusive if less was written, or if a member reported no
 * size afterwards.
 */
export const sizeWithin = defineCheck(
  'size-within',
  'The database stays small, however much is written',
  judge,
  options,
);

function judge(run: RecordedRun, { bytes: bound }: z.output<typeof options>): Findings {
  const sizes = eventsOf(run, 'metrics').flatMap(({ t, member, values }) => {
    const size = values[series];
    return size === undefined ? [] : [{ t, member, size }];
  });
  // A file shrinks only by a defragmentation, which may come before the next sample.
  const peaks = observed(run, 'defragmented').flatMap(
    ({ startedMs: t, member, beforeBytes: size }) =>
      size === undefined || member === undefined ? [] : { t, member, size },
  );
  const all = [...sizes, ...peaks].toSorted((one, other) => one.t - other.t);
  const largest = all.toSorted((one, other) => other.size - one.size)[0];
  const over = all.find(({ size }) => size > bound);
  const writes = observed(run, 'written');
  const written = writes.reduce((sum, write) => sum + write.bytes, 0);
  const writtenMs = writes.at(-1)?.t ?? 0;
  const judgedMembers = new Set(sizes.flatMap(({ t, member }) => (t < writtenMs ? [] : member)));
  const members = membersAt(run, run.events.at(-1)?.t ?? 0);
  const silent = members.filter((member) => !judgedMembers.has(member));
  return {
    violations: [
      over !== undefined && {
        message: `Database of ${over.member} reached ${bytes(over.size)} ${atTime(over.t)} (limit ${bytes(bound)})`,
        moments: [{ t: over.t, member: over.member, text: bytes(over.size) }],
      },
    ],
    gaps: [
      silent.length > 0 &&
        `${listed(silent)} did not report the size of the database after the last write`,
      writes.length === 0 &&
        "The scenario did not record how much it wrote. Call `observe('written', { bytes })`",
      writes.length > 0 &&
        written <= bound &&
        `Only ${bytes(written)} written, less than the limit of ${bytes(bound)}`,
    ],
    counts: { members: judgedMembers.size, looks: sizes.length },
    measurements: [
      largest && measurement('db.largest', 'Largest database', largest.size, 'bytes', bound),
    ],
    held: `Largest database ${bytes(largest?.size ?? 0)} (limit ${bytes(bound)}) after writing ${bytes(written)}`,
  };
}
