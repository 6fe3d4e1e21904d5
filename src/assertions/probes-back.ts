import { z } from 'zod';
import { type ProbeOutage, probeOutages } from '../facts/probe-outages.ts';
import { etcdBackMs, lastChangeMs, probeNamed } from '../facts/probes.ts';
import { contains, lengthOf } from '../facts/span.ts';
import { formatDuration } from '../lib/duration.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import { succeeded } from '../record/probes.ts';
import { defineCheck, durationOption, type Findings, measurement } from './assertion.ts';
import { neverReady } from './evidence/probe-words.ts';
import { tooLate, wordingOf } from './time/late.ts';

const options = z.strictObject({ within: z.record(z.string(), durationOption) });

/** Every probe succeeds again in time, counted from when the last fault is reverted and etcd serves. */
export const probesBack = defineCheck(
  'probes-back',
  'The application is back in time',
  judge,
  options,
);

function judge(run: RecordedRun, { within }: z.output<typeof options>): Findings {
  const silent = Object.keys(within).find((probe) => probeNamed(run, probe) === undefined);
  if (silent !== undefined) return neverReady(silent);
  const backMs = etcdBackMs(run);
  if (backMs === undefined)
    return { gaps: ['etcd did not come back, so the application had no chance to'] };
  const all = Object.entries(within).map(([probe, limitMs]) =>
    judgeProbe(run, probe, backMs, limitMs),
  );
  const longestMs = Math.max(0, ...all.map(({ tookMs = 0 }) => tookMs));
  const violations = all.flatMap((each) => each.violations ?? []);
  const gaps = all.flatMap((each) => each.gaps ?? []);
  const isKnown = all.every(({ tookMs }) => tookMs !== undefined);
  const atOnce =
    lastChangeMs(run) === undefined
      ? 'Everything was up at the end'
      : 'Everything was up when etcd was back';
  return {
    violations,
    gaps,
    held: longestMs > 0 ? `Everything was back ${formatDuration(longestMs)} after etcd` : atOnce,
    measurements: [
      isKnown && longestMs > 0 && measurement('probe.back', 'Back after etcd', longestMs),
    ],
  };
}

function judgeProbe(
  run: RecordedRun,
  probe: string,
  backMs: number,
  limitMs: number,
): Findings & { readonly tookMs?: number } {
  const log = probeNamed(run, probe);
  if (log === undefined) return neverReady(probe);
  const outages = probeOutages(log);
  // An application that reacts late goes down when etcd is back already.
  const isLate = (each: ProbeOutage): boolean => each.startMs > backMs && lengthOf(each) > limitMs;
  const outage =
    outages.find(isLate) ?? outages.findLast((each) => each.isOpen || contains(each, backMs));
  if (outage === undefined)
    return log.answers.some((answer) => succeeded(answer) && answer.t >= backMs)
      ? { tookMs: 0 }
      : { gaps: [`${probe}: not asked after etcd was back`] };
  const wait = { startMs: Math.max(backMs, outage.startMs), endMs: outage.endMs };
  const { took, limit } = wordingOf(wait, limitMs);
  const error = log.answers.at(-1)?.error;
  const ended = isLate(outage) ? `down for ${took} with a working etcd` : `back ${took} after etcd`;
  const message = outage.isOpen
    ? `${probe}: still down at the end, after ${took} with a working etcd ${limit}${error === undefined ? '' : `: ${error}`}`
    : `${probe}: ${ended} ${limit}`;
  const known = outage.isOpen ? {} : { tookMs: outage.endMs - backMs };
  if (lengthOf(wait) > limitMs) return { ...known, violations: [tooLate(message, wait, limitMs)] };
  return outage.isOpen ? { gaps: [`${probe}: still down when the run ended`] } : known;
}
