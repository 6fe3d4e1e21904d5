import type { Measurement, Verdict } from '../../record/verdict.ts';
import { isAboutApplication } from './probes.ts';
import type { Activity } from './activity.ts';
import type { Fault } from '../../facts/faults.ts';
import type { Span } from '../../facts/span.ts';

/** One of the few figures that matter, with its limit if it has one. */
export interface KeyFigure extends Omit<Measurement, 'name'> {
  readonly missedBound: boolean;
}

/** Measurements that come first, in this order. Their bounds are upper limits. */
const first = [
  'power-cuts.lost',
  'election.time',
  'rto.full-service',
  'rto.cluster',
  'rto.cluster.after-heal',
  'outage',
  'kubernetes.write-gap',
  'rpo.writes',
  // Only if it missed its limit.
  'rpo.time',
  'quota.used',
  'throughput',
  'capacity',
  'db.growth',
];
const most = 6;

/** If its check did not pass, a time within the limit may leave out the worst case, such as writes that never resumed. */
export const representative = (verdicts: readonly Verdict[]): Measurement[] =>
  verdicts.flatMap(({ status, measurements }) =>
    measurements.filter(
      ({ name, value, bound = Infinity }) =>
        status === 'held' || value > bound || !/^(election|rto)\./.test(name),
    ),
  );

/** At most six figures: those of the application, election time, RTO and RPO, then the fault and the load, if any. */
export function keyFigures(
  verdicts: readonly Verdict[],
  activity: Pick<Activity, 'longestWriteGap' | 'acknowledgedWrites'> | null,
  faults: readonly (Fault & { readonly absentMs: number })[],
): KeyFigure[] {
  const measured = representative(verdicts);
  // A scenario may measure a rate before and under a fault.
  const rateOf = ({ unit, value }: Measurement): number => (unit === 'per-second' ? value : 0);
  const slowestFirst = measured.toSorted((one, other) => rateOf(one) - rateOf(other));
  const sought = first
    .flatMap((name) => slowestFirst.find((figure) => figure.name === name) ?? [])
    .filter(({ name, value, bound = Infinity }) => name !== 'rpo.time' || value > bound);
  const proved = faults
    .filter(({ proof, isMomentary }) => proof === 'proved' && !isMomentary)
    .map(({ startMs, endMs, absentMs }) => ({ startMs, endMs: endMs - absentMs }));
  const probed = verdicts.filter(isAboutApplication);
  const ofEtcd = (figure: Figure): Figure =>
    probed.length === 0 ? figure : { ...figure, label: `${figure.label} (etcd)` };
  const figures: Figure[] = [
    ...ofApplication(probed).map(unnamed),
    ...sought.map(unnamed).map(ofEtcd),
    ...longest(proved.length > 1 ? 'Longest fault' : 'Fault active', proved),
    ...(activity === null ? [] : seenByClients(activity, measured)).map(ofEtcd),
  ];
  return figures.slice(0, most).map((figure) => ({ ...figure, missedBound: isMissed(figure) }));
}

type Figure = Omit<Measurement, 'name'>;

function unnamed(measurement: Measurement): Figure {
  const { name: _, ...figure } = measurement;
  return figure;
}

const isMissed = ({ value, bound = Infinity }: Figure): boolean => value > bound;

/** Those that missed their limit first. They leave room for etcd's. */
const ofApplication = (verdicts: readonly Verdict[]): Measurement[] =>
  verdicts
    .flatMap(({ measurements }) => measurements)
    .toSorted((one, other) => Number(isMissed(other)) - Number(isMissed(one)))
    .slice(0, most - 2);

/** The recovery time of the cluster is the same, unless a longer pause came after the fault. */
const isTold = ({ startMs, endMs }: Span, measured: readonly Measurement[]): boolean =>
  measured.some(({ name, value }) => name === 'rto.cluster' && value + 1 >= endMs - startMs);

const seenByClients = (
  { longestWriteGap, acknowledgedWrites }: Pick<Activity, 'longestWriteGap' | 'acknowledgedWrites'>,
  measured: readonly Measurement[],
) => [
  ...(longestWriteGap === null || isTold(longestWriteGap, measured)
    ? []
    : longest(`Longest time without a write${longestWriteGap.isCutShort ? ', at least' : ''}`, [
        longestWriteGap,
      ])),
  { label: 'Acknowledged writes', value: acknowledgedWrites, unit: 'count' as const },
];

function longest(label: string, spans: readonly { startMs: number; endMs: number }[]) {
  const value = Math.max(...spans.map(({ startMs, endMs }) => endMs - startMs));
  return spans.length === 0 ? [] : [{ label, value, unit: 'ms' as const }];
}
