import { setups } from '../../../facts/alerts.ts';
import type { alertLanes } from '../../model/alerts.ts';
import { html, type Safe } from '../html.ts';
import { type Canvas, chart, spanTable } from './frame.ts';

const lanePx = 34;
const barPx = 12;
/** A label that begins further right ends where its bar begins. */
const mostRight = 0.6;

const marks = { pending: 'unknown', firing: 'failed' } as const;

/** When each alert was pending and fired; silent ones are only counted. */
export function alertsChart(
  canvas: Canvas,
  { lanes, silent, hasGaps }: ReturnType<typeof alertLanes>,
): Safe | null {
  if (lanes.length + silent === 0) return null;
  const { axis } = canvas;
  const others = silent === 0 ? 'as Prometheus evaluated them' : `${silent} more stayed silent`;
  return chart(canvas, {
    id: 'alerts',
    title: 'Alerts',
    unit: hasGaps ? 'incomplete, because Prometheus did not always answer' : others,
    legend: [
      { mark: marks.pending, label: 'pending' },
      { mark: marks.firing, label: 'firing' },
    ],
    heightPx: Math.max(1, lanes.length) * lanePx,
    gutter: [],
    plot: lanes.map(({ name, setup, spans }, lane) => {
      const [first] = spans;
      const startMs = first?.startMs ?? 0;
      const isRight = startMs > axis.durationMs * mostRight;
      const label = setup === 'pods' ? `${name}, ${setups.pods}` : name;
      return html`<text
          class="lane-label"
          x="${axis.at(startMs)}"
          y="${lane * lanePx + 10}"
          dy=".32em"
          text-anchor="${isRight ? 'end' : 'start'}"
          >${label}</text
        >${spans.map(
          ({ state, startMs: from, endMs }) =>
            html`<rect
              class="${marks[state]}"
              x="${axis.at(from)}"
              y="${(lane + 1) * lanePx - barPx - 2}"
              width="${axis.length(endMs - from)}"
              height="${barPx}"
              ><title>${label}: ${state}</title></rect
            >`,
        )}`;
    }),
    table: spanTable(
      ['Alert', 'State'],
      lanes.flatMap(({ name, setup, spans }) =>
        spans.map(({ state, startMs, endMs }) => ({
          startMs,
          endMs,
          cells: [setup === 'pods' ? `${name}, ${setups.pods}` : name, state],
        })),
      ),
    ),
  });
}
