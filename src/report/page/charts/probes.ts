import type { ProbeLane, ProbeState } from '../../model/probes.ts';
import { html, type Safe } from '../html.ts';
import { type Canvas, chart, type LegendEntry, spanTable } from './frame.ts';

export const probeLanePx = 34;
const barPx = 12;

const looks: Record<ProbeState, LegendEntry> = {
  up: { mark: 'ok', label: 'up' },
  down: { mark: 'failed', label: 'down' },
  behind: { mark: 'unknown', label: 'behind etcd' },
  holds: { mark: 'leader', label: 'only holder' },
  overlap: { mark: 'down', label: 'two holders at once' },
};

/** What the probes saw of the application. */
export function probesChart(canvas: Canvas, lanes: readonly ProbeLane[]): Safe | null {
  const all = lanes.flatMap(({ name, spans }) => spans.map((span) => ({ ...span, name })));
  if (all.length === 0) return null;
  return chart(canvas, {
    id: 'probes',
    title: 'Application',
    unit: 'as its probes saw it',
    legend: probeEntries(lanes),
    heightPx: lanes.length * probeLanePx,
    gutter: [],
    plot: probeBars(canvas, lanes),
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

/** The states that occur, in the order of the legend. */
export function probeEntries(lanes: readonly ProbeLane[]): LegendEntry[] {
  const found = new Set(lanes.flatMap(({ spans }) => spans.map(({ state }) => looks[state])));
  return Object.values(looks).filter((look) => found.has(look));
}

/** A lane with its name for each probe, from the top of the plot. */
export const probeBars = ({ axis }: Canvas, lanes: readonly ProbeLane[]): Safe[] =>
  lanes.map(
    ({ name, spans }, lane) =>
      html`<text class="lane-label" x="0" y="${lane * probeLanePx + 10}" dy=".32em">${name}</text
        >${spans.map(
          ({ state, startMs, endMs }) =>
            html`<rect
              class="${looks[state].mark}"
              x="${axis.at(startMs)}"
              y="${(lane + 1) * probeLanePx - barPx - 2}"
              width="${axis.length(endMs - startMs)}"
              height="${barPx}"
              ><title>${name}: ${looks[state].label}</title></rect
            >`,
        )}`,
  );
