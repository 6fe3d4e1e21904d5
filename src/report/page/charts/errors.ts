import { cutText, count } from '../../../lib/format.ts';
import type { Activity, ErrorGroup } from '../../model/activity.ts';
import { html, type Safe } from '../html.ts';
import { type Canvas, chart, horizontalLine, stretched, spanTable } from './frame.ts';
import { steps } from './throughput.ts';

const lanePx = 40;
const barPx = 20;
const mostLanes = 6;
const mostCharacters = 300;

/** A lane per message, most frequent first. Each has its own scale, so that rare errors are visible. */
export function errorsChart(canvas: Canvas, { errors, bucketMs }: Activity): Safe | null {
  if (errors.length === 0) return null;
  const shown = errors.slice(0, mostLanes);
  const cut = errors.length - shown.length;
  const bottom = (lane: number): number => (lane + 1) * lanePx - 2;
  return chart(canvas, {
    id: 'errors',
    title: 'Errors',
    unit: cut > 0 ? `the ${mostLanes} most frequent messages` : 'by message',
    legend: [
      { mark: 'unknown', label: 'outcome unknown' },
      { mark: 'failed', label: 'failed' },
    ],
    heightPx: shown.length * lanePx,
    gutter: shown.map((group, lane) => ({ yPx: bottom(lane) - 7, text: `${count(group.count)}×` })),
    plot: shown.map((group, lane) => {
      const most = Math.max(...group.buckets);
      const tops = group.buckets.map((value) => barPx * (1 - value / most));
      const path = steps(
        tops.map(() => barPx),
        tops,
        bucketMs,
        canvas.axis.durationMs,
      );
      const name = group.status === 'unknown' ? 'unknown' : 'failed';
      return html`${stretched(bottom(lane) - barPx, barPx, html`<path class="${name}" d="${path}" />`)}${horizontalLine('baseline', bottom(lane))}<text
          class="lane-label"
          x="2"
          y="${bottom(lane) - barPx - 5}"
          >${cutText(group.message, 120)}</text
        >`;
    }),
    table: errorTable(errors),
  });
}

function errorTable(errors: readonly ErrorGroup[]): Safe {
  const rows = errors.map(({ count: times, status, code, message, members, firstMs, lastMs }) => {
    const text = html`<span class="long">${cutText(message, mostCharacters)}</span>`;
    const cells = [text, status, count(times), code, members.join(', ')];
    return { startMs: firstMs, endMs: lastMs, cells };
  });
  return spanTable(['Message', 'Outcome', 'Count', 'Code', 'Members'], rows);
}
