import { z } from 'zod';
import { probeNamed } from '../facts/probes.ts';
import { amount, count } from '../lib/format.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import { defineCheck, type Findings, measurement } from './assertion.ts';
import { afterWhat, neverReady } from './evidence/probe-words.ts';

const options = z.strictObject({ probe: z.string() });

/** Every value that a probe wrote with success is read back at the end. */
export const probeDurable = defineCheck(
  'probe-durable',
  'The application keeps what it acknowledged',
  judge,
  options,
);

function judge(run: RecordedRun, { probe }: z.output<typeof options>): Findings {
  const log = probeNamed(run, probe);
  if (log === undefined) return neverReady(probe);
  const read = log.readBacks.at(-1);
  if (read === undefined || read.error !== undefined)
    return { gaps: [`${probe}: not read back: ${read?.error ?? 'the run ended before'}`] };
  const written = log.answers.filter(({ wrote, t }) => wrote !== undefined && t <= read.startMs);
  const missing = new Set(read.missing);
  const lost = written.filter(({ wrote = 0 }) => missing.has(wrote));
  const [first] = lost;
  const counts = { written: written.length, lost: lost.length };
  // A query for the wrong table looks the same as the loss of everything, even of what was written before any fault.
  if (lost.length === written.length)
    return {
      counts,
      gaps: [
        `${probe}: \`readBack\` printed none of ${amount(written.length, 'value')}. Check that the probe writes DRILL_VALUE, and that \`readBack\` prints it`,
      ],
    };
  return {
    violations: [
      first && {
        message: `${probe}: ${count(lost.length)} of ${count(written.length)} acknowledged writes ${lost.length === 1 ? 'was' : 'were'} lost, the first from ${afterWhat(run, first.t)}`,
        moments: [{ t: first.t, text: `${first.place} acknowledged ${first.wrote}` }],
      },
    ],
    held: `${probe}: all ${amount(written.length, 'write')} were read back`,
    counts,
    measurements: [
      measurement(`probe.lost.${probe}`, `${probe}: writes lost`, lost.length, 'count', 0),
    ],
  };
}
