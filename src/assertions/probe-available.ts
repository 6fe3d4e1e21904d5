import { z } from 'zod';
import { type ProbeOutage, probeOutages, unasked } from '../facts/probe-outages.ts';
import { probeNamed } from '../facts/probes.ts';
import { lengthOf, longestOf, overlaps } from '../facts/span.ts';
import { formatDuration } from '../lib/duration.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import { succeeded } from '../record/probes.ts';
import { atLeastIf, defineCheck, durationOption, type Findings, measurement } from './assertion.ts';
import { afterWhat, neverReady } from './evidence/probe-words.ts';
import { tooLate } from './time/late.ts';

const options = z.strictObject({ probe: z.string(), maxGap: durationOption.optional() });

/** Measures the longest outage of a probe, and fails if it exceeds `maxGap`. Without that, it neither fails nor passes. */
export const probeAvailable = defineCheck(
  'probe-available',
  'The application stays available',
  judge,
  options,
);

function judge(run: RecordedRun, { probe, maxGap }: z.output<typeof options>): Findings {
  const log = probeNamed(run, probe);
  if (log === undefined) return neverReady(probe);
  const outages = probeOutages(log);
  const longest = longestOf(outages);
  const limitMs = maxGap ?? Infinity;
  const limit = maxGap === undefined ? ' (no limit)' : ` (limit ${formatDuration(maxGap)})`;
  const say = (outage: ProbeOutage): string =>
    `${probe}: ${outage.error === undefined ? 'no answer' : 'down'} for ${outage.isOpen ? 'at least ' : ''}${formatDuration(lengthOf(outage))}${limit}, from ${afterWhat(run, outage.startMs)}`;
  const violations = outages
    .filter((outage) => lengthOf(outage) > limitMs)
    .toSorted((one, other) => lengthOf(other) - lengthOf(one))
    .map((outage) => ({
      ...tooLate(say(outage), outage, limitMs),
      moments: [{ t: outage.startMs, text: `${probe}: ${outage.error ?? 'the answer was late'}` }],
    }));
  const blind = unasked(log).find(
    (span) => lengthOf(span) > limitMs && !outages.some((outage) => overlaps(outage, span)),
  );
  const figure = measurement(
    `probe.outage.${probe}`,
    `${probe}: longest outage`,
    longest ? lengthOf(longest) : 0,
    'ms',
    maxGap,
  );
  const summary = longest ? say(longest) : `${probe}: never down`;
  return {
    violations,
    gaps: [blind && `${probe}: drill could not ask for ${formatDuration(lengthOf(blind))}${limit}`],
    ...(maxGap === undefined ? { skipped: summary } : { held: summary }),
    counts: {
      attempts: log.answers.length,
      successes: log.answers.filter(succeeded).length,
      outages: outages.length,
    },
    measurements: [atLeastIf(longest?.isOpen === true, figure)],
  };
}
