import type { ProbeLane, ProbeState } from '../../model/probes.ts';
import { html, type Safe } from '../html.ts';
import { type Canvas, chart, type LegendEntry, spanTable } from './frame.ts';

const lanePx = 34;
const barPx = 12;

const looks: Record<ProbeState, LegendEntry> = {
  up: { mark: 'ok', label: 'up' },
  down: { mark: 'failed', label: 'down' },
  behind: { mark: 'unknown', label: 'behind etcd' },
  holds: { mark: 'leader', label: 'the only one' },
  overlap: { mark: 'down', label: 'one of two' },
};

/** What the probes saw of the application. */
export function probesChart(canvas: Canvas, lanes: readonly ProbeLane[]): Safe | null {
  const all = lanes.flatMap(({ name, spans }) => spans.map((span) => ({ ...span, name })));
  if (all.length === 0) return null;
  const { axis } = canvas;
  const states = new Set(all.map(({ state }) => looks[state]));
  return chart(canvas, {
    id: 'probes',
    title: 'Application',
    unit: 'as its probes saw it',
    legend: Object.values(looks).filter((look) => states.has(look)),
    heightPx: lanes.length * lanePx,
    gutter: [],
    plot: lanes.map(
      ({ name, spans }, lane) =>
        html`<text class="lane-label" x="0" y="${lane * lanePx + 10}" dy=".32em">${name}</text
          >${spans.map(
            ({ state, startMs, endMs }) =>
              html`<rect
                class="${looks[state].mark}"
                x="${axis.at(startMs)}"
                y="${(lane + 1) * lanePx - barPx - 2}"
                width="${axis.length(endMs - startMs)}"
                height="${barPx}"
                ><title>${name}: ${looks[state].label}</title></rect
              >`,
          )}`,
    ),
    table: spanTable(
      ['Probe', 'State'],
      all
        .toSorted((one, other) => one.startMs - other.startMs)
        .map(({ name, state, error, startMs, endMs }) => ({
          startMs,
          endMs,
          cells: [name, error === undefined ? looks[state].label : `down (${error})`],
        })),
    ),
  });
}
