import { z } from 'zod';
import { overlapsOf } from '../facts/probe-holders.ts';
import { probeNamed } from '../facts/probes.ts';
import { joined, lengthOf, totalMs } from '../facts/span.ts';
import { formatDuration } from '../lib/duration.ts';
import { listed } from '../lib/listed.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import { defineCheck, type Findings, measurement } from './assertion.ts';
import { afterWhat, neverReady } from './evidence/probe-words.ts';

const options = z.strictObject({ probe: z.string() });

/** A probe never succeeds at two places at once. Answers that a handover between them can explain do not count. */
export const probeExclusive = defineCheck(
  'probe-exclusive',
  'The application has at most one holder at a time',
  judge,
  options,
);

function judge(run: RecordedRun, { probe }: z.output<typeof options>): Findings {
  const log = probeNamed(run, probe);
  if (log === undefined) return neverReady(probe);
  const places = new Set(log.answers.map(({ place }) => place));
  const found = overlapsOf(log.answers);
  const violations = found.map((overlap) => ({
    message: `${probe}: on ${listed(overlap.places)} at once for ${formatDuration(lengthOf(overlap))}, from ${afterWhat(run, overlap.startMs)}`,
    moments: [{ t: overlap.startMs, text: `${probe}: also on ${overlap.places[1]}` }],
  }));
  const bothMs = totalMs(joined(found));
  return {
    violations,
    gaps: [places.size < 2 && `${probe}: only one place was asked, so it cannot show two holders`],
    held: `${probe}: never in two places at once`,
    counts: { places: places.size, overlaps: found.length },
    measurements: [
      bothMs > 0 && measurement(`probe.overlap.${probe}`, `${probe}: two at once`, bothMs, 'ms', 0),
    ],
  };
}
