import { html, type Safe } from '../html.ts';
import { axisRow, timeAxis, canvas, chart, spanTable } from './frame.ts';

export interface Lane {
  readonly name: string;
  readonly bars: readonly {
    readonly title: string;
    readonly startMs: number;
    /** A moment if it is the start. */
    readonly endMs: number;
    /** CSS class that sets the colour. */
    readonly mark: string;
  }[];
}

const lanePx = 26;

/** Rows of bars on one time axis; hovering shows what a bar is. */
export function lanesSection(section: {
  readonly id: string;
  readonly title: string;
  /** What the rows show, in words. */
  readonly unit: string;
  readonly durationMs: number;
  readonly lanes: readonly Lane[];
}): Safe {
  const { id, title, unit, lanes } = section;
  const axis = timeAxis(Math.max(1, section.durationMs));
  return html`<section class="timeline">
    <h2>Timeline</h2>
    ${axisRow(axis)}
    ${chart(canvas(axis, { faults: [], steps: [], proofs: [] }), {
      id,
      title,
      unit,
      legend: [],
      heightPx: lanes.length * lanePx,
      gutter: lanes.map(({ name }, lane) => ({ yPx: (lane + 0.5) * lanePx, text: name })),
      plot: lanes.map(({ bars }, lane) =>
        bars.map(
          ({ title: what, startMs, endMs, mark }) =>
            html`<rect
              class="${mark}"
              x="${axis.at(startMs)}"
              y="${lane * lanePx + 4}"
              width="${endMs > startMs ? axis.length(endMs - startMs) : '4'}"
              height="${lanePx - 8}"
            >
              <title>${what}</title>
            </rect>`,
        ),
      ),
      table: spanTable(
        ['What'],
        lanes
          .flatMap(({ bars }) => bars)
          .toSorted((a, b) => a.startMs - b.startMs)
          .map(({ title: what, startMs, endMs }) => ({ startMs, endMs, cells: [what] })),
      ),
    })}
  </section>`;
}
