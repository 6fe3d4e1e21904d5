import { mean, sum } from 'simple-statistics';
import { isDenied, isOverLimit, isRefusal } from '../../facts/is-served.ts';
import type { Measurement } from '../../record/verdict.ts';
import type { RunJson } from '../formats/run-json.ts';

/** A figure by which releases are compared. */
export interface FigureKind {
  readonly name: string;
  readonly label: string;
  readonly unit: Measurement['unit'];
  readonly better: 'lower' | 'higher';
  /** Smaller differences do not matter, even if they are certain. */
  readonly negligible: number;
  readonly of: (run: RunJson) => number | undefined;
  /** Whether the run shows only the limit of drill, so that etcd may do better. */
  readonly isAtLeast?: (run: RunJson) => boolean;
  /** Whether the run lacks it only because etcd was faster than drill. */
  readonly isMoot?: (run: RunJson) => boolean;
}

/** The mean of all faults in the run. A check that failed although all times are within their limits has not timed the worst. */
const measured =
  (name: RegExp) =>
  ({ verdicts }: RunJson): number | undefined => {
    const found = verdicts.flatMap(({ status, measurements }) => {
      const own = measurements.filter((each) => name.test(each.name));
      const isWithin = own.every(
        ({ unit, value, bound = -Infinity }) => unit === 'ms' && value <= bound,
      );
      return status === 'violated' && isWithin ? [] : own;
    });
    return found.length === 0 ? undefined : mean(found.map((each) => each.mean ?? each.value));
  };

/** A scenario may measure before and under a fault. The mean of the two would hide the lower one. */
function oneRate(choose: (slowestFirst: Measurement[]) => Measurement | undefined) {
  const chosen = ({ verdicts }: RunJson) =>
    choose(
      verdicts
        .flatMap(({ measurements }) => measurements.filter(({ name }) => name === 'throughput'))
        .toSorted((a, b) => a.value - b.value),
    );
  return {
    of: (run: RunJson) => chosen(run)?.value,
    isAtLeast: (run: RunJson) => chosen(run)?.isLowerBound ?? false,
  };
}

const time = { unit: 'ms', better: 'lower', negligible: 0.05 } as const;
const rate = { unit: 'per-second', better: 'higher', negligible: 0.05 } as const;

// During a fault, or a load that is raised until it is too much, requests show how long clients wait, not how good etcd is.
const isCalm = ({ faults, verdicts }: RunJson): boolean =>
  faults.length === 0 && verdicts.every(({ assertion }) => assertion !== 'capacity');

const isLowerBound =
  (figure: string) =>
  ({ verdicts }: RunJson): boolean =>
    verdicts.some(({ measurements }) =>
      measurements.some((each) => each.name === figure && each.isLowerBound),
    );

/** In percent. */
function served({ operations: { total, errors }, verdicts }: RunJson): number | undefined {
  const requests = total.ok + total.unknown + total.failed;
  const countOf = (found: typeof errors): number => sum(found.map(({ count }) => count));
  const denied = countOf(errors.filter(isDenied));
  // Only requests that test a permission are meant to be denied.
  const tests = verdicts.find(({ assertion }) => assertion === 'access')?.counts['refused'] ?? 0;
  const refused =
    countOf(errors.filter((error) => isRefusal(error) && !isOverLimit(error))) -
    Math.max(0, denied - tests);
  return requests === 0 ? undefined : (100 * (total.ok + refused)) / requests;
}

export const figureKinds: readonly FigureKind[] = [
  { name: 'election', label: 'Time to elect a leader', ...time, of: measured(/^election\.time$/) },
  {
    name: 'write-gap',
    label: 'Mean write gap of a fault or step',
    ...time,
    of: measured(/^(rto\.cluster|write-gap\.\d+)$/),
  },
  {
    name: 'recovery',
    label: 'Recovery after the revert',
    ...time,
    of: measured(/^rto\..*\.after-heal$/),
  },
  {
    name: 'restore',
    label: 'Time to restore service',
    ...time,
    of: measured(/^rto\.full-service$/),
  },
  {
    name: 'throughput',
    label: 'Keys written per second',
    ...rate,
    ...oneRate(([slowest]) => slowest),
  },
  {
    name: 'best-throughput',
    label: 'Keys written per second, fastest check',
    ...rate,
    ...oneRate(([, ...others]) => others.at(-1)),
  },
  {
    name: 'capacity',
    label: 'Requests per second in time',
    ...rate,
    of: measured(/^capacity$/),
    isAtLeast: isLowerBound('capacity'),
  },
  {
    name: 'p99',
    label: '99th percentile latency',
    ...time,
    // A drill that measures a step may prepare it with other requests.
    of: (run) =>
      isCalm(run) && !isLowerBound('throughput')(run)
        ? (measured(/^throughput\.p99$/)(run) ?? run.operations.latency?.p99Ms)
        : undefined,
    isMoot: isLowerBound('throughput'),
  },
  {
    name: 'served',
    label: 'Requests served',
    unit: 'percent',
    better: 'higher',
    negligible: 0.01,
    of: (run) => (isCalm(run) ? served(run) : undefined),
  },
];

/** The figures of a run, by name. */
export function figuresOf(run: RunJson, kinds = figureKinds): Readonly<Record<string, number>> {
  const found = kinds.flatMap(({ name, better, of }) => {
    const value = of(run);
    // Nothing at all is the worst rate, but no time at all was not measured.
    const isMeasured = value !== undefined && (value > 0 || (value === 0 && better === 'higher'));
    return isMeasured ? [[name, value] as const] : [];
  });
  return Object.fromEntries(found);
}
