import { scaleLinear } from 'd3-scale';
import { median } from 'simple-statistics';
import { quantity } from '../../lib/format.ts';
import { html, type Safe, stackingTable } from '../page/html.ts';
import { comparisonLook, differenceText, middleText, verdictText } from './comparison-text.ts';
import {
  type ComparedDrill,
  type ComparedFigure,
  type Comparison,
  seriesOf,
} from './comparison.ts';
import { type FigureKind, figureKinds } from './figures.ts';
import { type RecordedFigures, byRelease } from './releases.ts';

/** A table per drill: every run as a point, the medians, the difference, and what follows from it. */
export const comparisonSection = ({ baseline, candidate, drills, elsewhere }: Comparison): Safe =>
  html`<section>
    <h2>etcd ${candidate} compared with ${baseline}</h2>
    ${drills.map((drill) => drillTable(drill, baseline, candidate))}
    <p class="hint">
      Each point is a run. Both releases ran in turn on the same machine. The numbers in brackets
      are confidence intervals: with 99% confidence, all of them contain the true difference.
      ${elsewhere === 0 ? null : `${elsewhere} runs on other machines were left out.`}
    </p>
  </section>`;

function drillTable({ name, figures }: ComparedDrill, baseline: string, candidate: string): Safe {
  const headings = ['Figure', 'Runs', baseline, candidate, 'Difference', 'Result'];
  const rows = figures.map((figure) => {
    const { mark, tone } = comparisonLook[figure.verdict];
    return [
      figure.kind.label,
      samples(figure, baseline, candidate),
      middleText(figure, figure.baseline),
      middleText(figure, figure.candidate),
      differenceText(figure),
      html`<span class="verdict ${tone}"
        ><span aria-hidden="true">${mark}</span> ${verdictText(figure)}</span
      >`,
    ];
  });
  return html`<div class="card">
    <h3>${name}</h3>
    ${stackingTable(name, 'comparison', headings, rows)}
  </div>`;
}

/** The values of both releases on one axis from zero, the baseline above. */
function samples(figure: ComparedFigure, baseline: string, candidate: string): Safe {
  const lanes = [figure.baseline, figure.candidate];
  const largest = Math.max(...lanes.flat());
  const label = `${figure.kind.label} of ${baseline} (above) and ${candidate} (below), up to ${quantity(largest, figure.kind.unit)}`;
  return strips(
    label,
    lanes.map((values) => values.map((value) => ({ value }))),
    largest,
  );
}

/** Figures of each drill across releases, on the machine of the latest run; those of other machines are hollow. */
export function releasesSection(
  recorded: readonly RecordedFigures[],
  series: ReadonlySet<string>,
): Safe | null {
  const sorted = recorded.toSorted(byRelease);
  const machine = recorded
    .toSorted((a, b) => a.startedAt.localeCompare(b.startedAt))
    .at(-1)?.machine;
  const shown = sorted.filter(({ cell }) => series.has(seriesOf(cell)));
  if (new Set(shown.map(({ etcd }) => etcd)).size < 2) return null;
  const others = shown.some((entry) => entry.machine !== machine);
  return html`<section>
    <h2>Across releases</h2>
    <p class="hint">
      Each point is a run on ${machine ?? 'an unknown machine'}.
      ${others ? 'Hollow points come from other machines and must not be compared with the rest.' : null}
    </p>
    ${[...Map.groupBy(shown, titleOf)].map(
      ([name, own]) =>
        html`<details class="card">
          <summary>${name}</summary>
          ${figureKinds.map((kind) => figureTable(kind, own, machine))}
        </details>`,
    )}
  </section>`;
}

const titleOf = ({ cell, cluster }: RecordedFigures): string =>
  cell.replace(/ etcd=\S+/, '') + (cluster ? ` (${cluster.name})` : '');

/** A patched build reports the version of its release: `3.7.3 (dir:./bin)`. */
function buildOf({ etcd, cell }: RecordedFigures): string {
  const [, source] = / etcd=(\w+:\S+)/.exec(cell) ?? [];
  return source === undefined ? etcd : `${etcd} (${source})`;
}

function figureTable(
  kind: FigureKind,
  entries: readonly RecordedFigures[],
  machine: string | undefined,
): Safe | null {
  const measured = entries.flatMap((entry) => {
    const value = entry.figures[kind.name];
    return value === undefined ? [] : [{ ...entry, value, aside: entry.machine !== machine }];
  });
  if (measured.length === 0) return null;
  const largest = Math.max(...measured.map(({ value }) => value));
  const rows = [...Map.groupBy(measured, buildOf)].map(([etcd, points]) => {
    const compared = points.filter(({ aside }) => !aside).map(({ value }) => value);
    const middle =
      compared.length === 0 ? 'another machine' : quantity(median(compared), kind.unit);
    return [etcd, strips(`${kind.label} with etcd ${etcd}`, [points], largest), middle];
  });
  return stackingTable(kind.label, 'comparison', ['etcd', kind.label, 'Median'], rows);
}

export interface StripPoint {
  readonly value: number;
  /** Drawn hollow, and not part of the median: it cannot be compared with the others. */
  readonly aside?: boolean;
}

const laneHeightPx = 14;

/** A lane of points per sample, with their median, on one axis from zero to `largest`. */
export function strips(
  label: string,
  lanes: readonly (readonly StripPoint[])[],
  largest: number,
): Safe {
  const scale = scaleLinear([0, largest], [1, 98]);
  const at = (value: number): string => `${scale(value).toFixed(1)}%`;
  return html`<svg
    class="strips"
    height="${lanes.length * laneHeightPx}"
    role="img"
    aria-label="${label}"
  >
    <title>${label}</title>
    ${lanes.map((points, index) => {
      const y = (index + 0.5) * laneHeightPx;
      const compared = points.filter(({ aside }) => !aside).map(({ value }) => value);
      const middle = compared.length === 0 ? undefined : at(median(compared));
      return html`<g class="lane-${index}">
        ${points.map(({ value, aside }) => html`<circle class="${aside ? 'aside' : 'compared'}" cx="${at(value)}" cy="${y}" r="2.5" />`)}
        ${middle === undefined ? null : html`<line x1="${middle}" x2="${middle}" y1="${y - 6}" y2="${y + 6}" />`}
      </g>`;
    })}
  </svg>`;
}
