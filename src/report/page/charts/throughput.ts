import { scaleLinear } from 'd3-scale';
import { area, curveStepAfter } from 'd3-shape';
import { count, duration } from '../../../lib/format.ts';
import type { Activity, Tally } from '../../model/activity.ts';
import { type Safe, html } from '../html.ts';
import {
  type Canvas,
  chart,
  horizontalLine,
  stretched,
  type LegendEntry,
  bucketTable,
} from './frame.ts';

const heightPx = 130;
const topPx = 8;

/** All members together: operations per second, by outcome. */
export function throughputChart(canvas: Canvas, { buckets, bucketMs }: Activity): Safe {
  const perSecond = 1000 / bucketMs;
  const most = Math.max(1, ...buckets.map(sum)) * perSecond;
  const scale = scaleLinear([0, most], [heightPx, topPx]).nice(4);
  const ticks = scale.ticks(4);
  const mostPerBucket = (scale.domain()[1] ?? most) / perSecond;
  const plot = stackedTallies(
    buckets,
    bucketMs,
    canvas.axis.durationMs,
    heightPx - topPx,
    mostPerBucket,
  );
  return chart(canvas, {
    id: 'throughput',
    title: 'Throughput',
    unit: `operations per second, in steps of ${duration(bucketMs)}`,
    legend: tallyLegend,
    heightPx,
    gutter: ticks.map((tick) => ({ yPx: Math.min(scale(tick), heightPx - 5), text: count(tick) })),
    plot: [
      ticks.map((tick) => horizontalLine('grid', scale(tick))),
      stretched(topPx, heightPx - topPx, plot),
    ],
    table: bucketTable(
      bucketMs,
      ['ok/s', 'unknown/s', 'failed/s'],
      buckets.map((tally) =>
        [tally.ok, tally.unknown, tally.failed].map((value) => count(value * perSecond)),
      ),
    ),
  });
}

/** From bottom to top, so that failures are on top. */
const kinds = ['ok', 'unknown', 'failed'] as const;

const tallyLegend: readonly LegendEntry[] = [
  { mark: 'ok', label: 'ok' },
  { mark: 'unknown', label: 'outcome unknown' },
  { mark: 'failed', label: 'failed' },
];

/** Stacked areas of a row of tallies, in a box 1000 wide. */
function stackedTallies(
  tallies: readonly Tally[],
  bucketMs: number,
  durationMs: number,
  boxPx: number,
  most: number,
): Safe {
  const y = (value: number): number => boxPx * (1 - value / most);
  const bases = tallies.map(() => 0);
  const layers = kinds.map((kind) => {
    const tops = tallies.map((tally, index) => (bases[index] ?? 0) + tally[kind]);
    const path = steps(bases.map(y), tops.map(y), bucketMs, durationMs);
    for (const [index, top] of tops.entries()) bases[index] = top;
    const isEmpty = tallies.every((tally) => tally[kind] === 0);
    return isEmpty ? null : html`<path class="${kind}" d="${path}" />`;
  });
  return html`${layers}`;
}

/** The area between two rows of values that hold for a bucket each. */
export function steps(
  bottoms: readonly number[],
  tops: readonly number[],
  bucketMs: number,
  durationMs: number,
): string {
  const x = (index: number): number => (Math.min(index * bucketMs, durationMs) / durationMs) * 1000;
  const points = [...tops.keys(), tops.length];
  const path = area<number>()
    .digits(1)
    .curve(curveStepAfter)
    .x(x)
    .y0((index) => held(bottoms, index))
    .y1((index) => held(tops, index));
  return path(points) ?? '';
}

/** The last value holds up to the end of its bucket. */
const held = (values: readonly number[], index: number): number =>
  values[Math.min(index, values.length - 1)] ?? 0;

export const sum = ({ ok, unknown, failed }: Tally): number => ok + unknown + failed;

const barPx = 30;
const lanePx = 38;

/** A lane per member with the operations sent to it. All lanes have the same scale. */
export function memberOperationsChart(
  canvas: Canvas,
  { members, bucketMs }: Activity,
): Safe | null {
  if (members.length === 0) return null;
  const most = Math.max(1, ...members.flatMap(({ buckets }) => buckets.map(sum)));
  const { durationMs } = canvas.axis;
  const bottom = (lane: number): number => (lane + 1) * lanePx - 2;
  const rows = members[0]?.buckets ?? [];
  return chart(canvas, {
    id: 'member-operations',
    title: 'Operations per member',
    unit: `by endpoint; full height is ${count((most * 1000) / bucketMs)} per second`,
    legend: tallyLegend,
    heightPx: members.length * lanePx,
    gutter: members.map(({ member }, lane) => ({ yPx: bottom(lane) - barPx / 2, text: member })),
    plot: members.map(
      ({ buckets }, lane) =>
        html`${stretched(bottom(lane) - barPx, barPx, stackedTallies(buckets, bucketMs, durationMs, barPx, most))}${horizontalLine('baseline', bottom(lane))}`,
    ),
    table: html`<p>ok / unknown / failed per ${duration(bucketMs)}</p>
      ${bucketTable(
        bucketMs,
        members.map(({ member }) => member),
        rows.map((_, index) =>
          members.map(({ buckets }) => {
            const { ok = 0, unknown = 0, failed = 0 } = buckets[index] ?? {};
            return `${ok} / ${unknown} / ${failed}`;
          }),
        ),
      )}`,
  });
}
