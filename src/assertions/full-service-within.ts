import { z } from 'zod';
import { faultsOf } from '../facts/faults.ts';
import { lengthOf } from '../facts/span.ts';
import {
  recoveriesOf,
  type Recovery,
  recoveryParts,
  recoveryTimeMs,
  serviceAfter,
} from '../facts/steps.ts';
import { formatDuration } from '../lib/duration.ts';
import { sentenceCase } from '../lib/format.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import type { Measurement } from '../record/verdict.ts';
import { defineCheck, type Findings, measurement, withinOption } from './assertion.ts';
import { tooLate } from './time/late.ts';

/**
 * Recovery time (RTO) of each `stage.recovery`: from the start of the loss to the end of the last phase, or
 * to the first acknowledged write if clients still waited for one.
 * The limit applies to the total; phases are only measured. A recovery that failed for a reason other than
 * etcd, that never started, or that is late only because drill was still injecting the fault, makes the run
 * inconclusive.
 */
export const fullServiceWithin = defineCheck(
  'full-service-within',
  'Full service is restored in time',
  judge,
  withinOption,
);

function judge(run: RecordedRun, { within: boundMs }: z.output<typeof withinOption>): Findings {
  const recoveries = recoveriesOf(run);
  const ended = recoveries.filter(({ outcome }) => outcome === 'done');
  const failed = recoveries.flatMap(({ failure, ...recovery }) =>
    failure === undefined ? [] : [{ recovery, ...failure }],
  );
  const excusedUntilMs = (recovery: Recovery): number => boundMs + injectionMs(run, recovery);
  const late = [
    ...ended.filter((recovery) => recoveryTimeMs(recovery) > boundMs),
    ...recoveries.filter((each) => each.isUnserved && recoveryTimeMs(each) > excusedUntilMs(each)),
  ];
  const delayed = late.filter((recovery) => recoveryTimeMs(recovery) <= excusedUntilMs(recovery));
  const unseen = ended.filter(({ isUnseen }) => isUnseen);
  const bound = formatDuration(boundMs);
  const reached = (recovery: Recovery): string => sentenceCase(serviceAfter(run, recovery));
  return {
    violations: [
      ...failed
        .filter(({ violated }) => violated)
        .map(({ recovery, error }) => {
          const message = `Recovery failed after ${told(recovery)}: ${error}`;
          // How long it waited is not recorded.
          return tooLate(message, recovery, lengthOf(recovery) / 2);
        }),
      ...late
        .filter((recovery) => !delayed.includes(recovery))
        .map((recovery) =>
          tooLate(
            `${recovery.isUnserved ? 'No write was acknowledged' : reached(recovery)} after ${told(recovery, bound)}`,
            { startMs: recovery.sinceMs, endMs: recovery.endMs },
            excusedUntilMs(recovery),
          ),
        ),
    ],
    gaps:
      recoveries.length === 0
        ? ['The run ended before a recovery started']
        : [
            ...delayed.map(
              (recovery) =>
                `${reached(recovery)} after ${told(recovery, bound)}, but drill took ${formatDuration(injectionMs(run, recovery))} of that time to inject the fault`,
            ),
            ...unseen.map(
              ({ title }) =>
                `"${title}" ended without a write, and the load sent none. End it with \`firstWrite\``,
            ),
            ...recoveries
              .filter((recovery) => recovery.outcome === 'running' && !late.includes(recovery))
              .map(({ title }) => `The run ended during "${title}"`),
            ...failed
              .filter(({ violated }) => !violated)
              .map(
                ({ recovery, error }) => `"${recovery.title}" failed for another reason: ${error}`,
              ),
          ],
    counts: { recoveries: recoveries.length, late: late.length },
    measurements: slowest(unseen.length > 0 ? [] : ended).flatMap((recovery) =>
      measured(run, recovery, boundMs),
    ),
    held: ended.map((recovery) => `${reached(recovery)} after ${told(recovery, bound)}`).join('. '),
  };
}

/** How long the recovery had to wait for drill to inject and verify faults. A busy Docker Engine takes many seconds. */
function injectionMs(run: RecordedRun, { sinceMs, startMs }: Recovery): number {
  let [waitedMs, untilMs] = [0, sinceMs];
  for (const { injectingMs, evidence } of faultsOf(run)) {
    const verifiedMs = evidence.find(({ about }) => about === 'injection')?.t ?? injectingMs;
    waitedMs += Math.max(0, Math.min(startMs, verifiedMs) - Math.max(untilMs, injectingMs));
    untilMs = Math.max(untilMs, verifiedMs);
  }
  return waitedMs;
}

/** `3.1 s (limit 90 s): until it began 200 ms, stop 60 ms, restore 1 s` */
function told(recovery: Recovery, limit?: string): string {
  const phases = recoveryParts(recovery).map(
    ({ name, tookMs }) => `${name} ${formatDuration(tookMs)}`,
  );
  return `${formatDuration(recoveryTimeMs(recovery))}${limit === undefined ? '' : ` (limit ${limit})`}: ${phases.join(', ')}`;
}

const measured = (run: RecordedRun, recovery: Recovery, boundMs: number): Measurement[] => [
  measurement(
    'rto.full-service',
    `RTO: ${serviceAfter(run, recovery)}`,
    recoveryTimeMs(recovery),
    'ms',
    boundMs,
  ),
  ...recoveryParts(recovery).map(({ name, tookMs }) =>
    measurement(`rto.phase.${name.replaceAll(' ', '-')}`, `RTO: ${name}`, tookMs),
  ),
];

/** The slowest recovery with its phases; empty if there is none. */
function slowest(recoveries: readonly Recovery[]): Recovery[] {
  return recoveries
    .toSorted((one, other) => recoveryTimeMs(other) - recoveryTimeMs(one))
    .slice(0, 1);
}
