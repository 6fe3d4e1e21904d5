import { z } from 'zod';
import { type Lag, placesBehind } from '../facts/probe-lags.ts';
import { etcdBackMs, lagsIn, probeNamed } from '../facts/probes.ts';
import { lengthOf, longestOf } from '../facts/span.ts';
import { formatDuration } from '../lib/duration.ts';
import { listed } from '../lib/listed.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import { defineCheck, durationOption, type Findings, measurement } from './assertion.ts';
import { afterWhat, neverReady } from './evidence/probe-words.ts';
import { tooLate, wordingOf } from './time/late.ts';

const options = z.strictObject({ probe: z.string(), within: durationOption });

/** What drill writes to a key of etcd shows up in time, at every place at which the probe succeeds. */
export const probeCurrent = defineCheck(
  'probe-current',
  'The application shows what is written to etcd',
  judge,
  options,
);

function judge(run: RecordedRun, { probe, within }: z.output<typeof options>): Findings {
  const log = probeNamed(run, probe);
  if (log === undefined) return neverReady(probe);
  const lags = lagsIn(run, log);
  const longest = longestOf(lags);
  const longestMs = longest ? lengthOf(longest) : 0;
  const violationOf = (lag: Lag) => {
    const { took, limit } = wordingOf(lag, within);
    const message = `${probe}: ${lag.place} showed an old value for ${took} ${limit}, from ${afterWhat(run, lag.startMs)}`;
    const moments = [{ t: lag.startMs, text: `${probe}: etcd acknowledged a new value` }];
    return { ...tooLate(message, lag, within), moments };
  };
  // A place that trails all the time is late for every value.
  const worst = [...Map.groupBy(lags, ({ place }) => place).values()].flatMap(
    (own) => longestOf(own) ?? [],
  );
  const behind = placesBehind(log, etcdBackMs(run) ?? Infinity);
  const label = `${probe}: longest time behind etcd`;
  return {
    violations: worst.filter((lag) => lengthOf(lag) > within).map(violationOf),
    gaps: [
      log.keyWrites.length === 0 && `${probe}: etcd acknowledged no value of its key`,
      behind.length > 0 && `${probe}: ${listed(behind)} showed no value from after the last fault`,
    ],
    held:
      longestMs === 0
        ? `${probe}: never behind etcd`
        : `${probe}: at most ${formatDuration(longestMs)} behind etcd (limit ${formatDuration(within)})`,
    counts: { values: log.keyWrites.length },
    measurements: [measurement(`probe.lag.${probe}`, label, longestMs, 'ms', within)],
  };
}
