import { holdingsOf, overlapsOf } from '../../facts/probe-holders.ts';
import { probeOutages } from '../../facts/probe-outages.ts';
import { lagsIn, probesOf } from '../../facts/probes.ts';
import { joined, lengthOf, type Span, without } from '../../facts/span.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Verdict } from '../../record/verdict.ts';

export type ProbeState = 'up' | 'down' | 'behind' | 'holds' | 'overlap';

/** A probe, or one place of a probe that may have only one holder. */
export interface ProbeLane {
  readonly name: string;
  readonly spans: readonly (Span & { readonly state: ProbeState; readonly error?: string })[];
}

/** Every place trails etcd by a moment. */
const shownLagMs = 1000;

/** What each probe saw over time. */
export const probeLanes = (run: RecordedRun): ProbeLane[] =>
  probesOf(run).flatMap((log) => {
    const { name, answers, atMostOne } = log;
    const whole = { startMs: answers[0]?.startMs ?? 0, endMs: answers.at(-1)?.t ?? 0 };
    const outages = probeOutages(log);
    const lags = joined(lagsIn(run, log).filter((lag) => lengthOf(lag) >= shownLagMs));
    const spans = [
      ...inState('up', without(whole, [...outages, ...lags])),
      ...inState('down', outages),
      ...inState('behind', lags),
    ];
    if (!atMostOne) return [{ name, spans }];
    const both = overlapsOf(answers);
    const holdings = holdingsOf(answers);
    const places = [...new Set(answers.map(({ place }) => place))].toSorted();
    return places.map((place) => {
      const shared = joined(both.filter((overlap) => overlap.places.includes(place)));
      const alone = holdings
        .filter((holding) => holding.place === place)
        .flatMap((holding) => without(holding, shared));
      return {
        name: `${name} on ${place}`,
        spans: [...inState('holds', alone), ...inState('overlap', shared)],
      };
    });
  });

const inState = <T extends Span>(state: ProbeState, spans: readonly T[]) =>
  spans.map((span) => ({ ...span, state }));

const checks = new Set([
  'probe-available',
  'probe-current',
  'probe-durable',
  'probe-exclusive',
  'probes-back',
  'services-running',
]);

/** Whether a verdict is about the application, and not about etcd. */
export const isAboutApplication = ({ assertion }: Verdict): boolean => checks.has(assertion);

/** Whether a verdict has the outage of a probe, but no limit to compare it with. */
export const isOnlyMeasured = (verdict: Verdict): boolean =>
  verdict.status === 'not-exercised' &&
  isAboutApplication(verdict) &&
  verdict.measurements.length > 0;
