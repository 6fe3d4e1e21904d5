import { scaleLinear } from 'd3-scale';
import { twoDigits, moment } from '../../../lib/format.ts';
import type { ReportModel } from '../../model.ts';
import { html, type Part, type Safe, cell, table } from '../html.ts';

/** Parts that all charts share: the axis, and behind each plot the grid, faults and violations. */
export interface Canvas {
  readonly axis: TimeAxis;
  readonly backdrop: Safe;
}

export function canvas(
  axis: TimeAxis,
  { faults, steps, proofs }: Pick<ReportModel, 'faults' | 'steps' | 'proofs'>,
): Canvas {
  const grid = axis.ticks.map(({ t }) => verticalLine('grid', axis.at(t)));
  const starts = steps.map((step) => verticalLine('step-start', axis.at(step.startMs)));
  const bands = faults.map(({ startMs, endMs }) => {
    const length = axis.length(endMs - startMs);
    return html`<rect
        class="fault-band"
        x="${axis.at(startMs)}"
        width="${length}"
        height="100%"
      />${verticalLine('fault-edge', axis.at(startMs))}${verticalLine('fault-edge', axis.at(endMs))}`;
  });
  const noticed = [...new Set(proofs.flatMap(({ violation }) => violation.moments?.[0]?.t ?? []))];
  const violations = noticed.map((t) => verticalLine('violation-noticed', axis.at(t)));
  return { axis, backdrop: html`${grid}${bands}${starts}${violations}` };
}

export interface Chart {
  readonly id: string;
  readonly title: string;
  /** Unit of the vertical axis, in words. */
  readonly unit: string;
  readonly legend: readonly LegendEntry[];
  readonly heightPx: number;
  /** Labels beside the plot: names of lanes or ticks of the vertical axis. */
  readonly gutter: readonly GutterLabel[];
  readonly plot: Part;
  readonly table: Safe;
}

export interface LegendEntry {
  /** CSS class that sets the colour. */
  readonly mark: string;
  readonly label: string;
}

export interface GutterLabel {
  readonly yPx: number;
  readonly text: string;
}

/** A chart with its legend, its plot and its table. */
export function chart({ axis, backdrop }: Canvas, one: Chart): Safe {
  const { id, title, unit, heightPx, gutter, plot } = one;
  return html`<figure class="chart" id="${id}">
    <figcaption>
      <h3>${title}</h3>
      <span class="unit">${unit}</span>
      ${legend(one.legend)}
      <p class="readout" aria-hidden="true"></p>
    </figcaption>
    <div class="frame" data-duration="${axis.durationMs}" data-title="${title}">
      <svg class="gutter" height="${heightPx}" aria-hidden="true">
        ${gutter.map(({ yPx, text }) => html`<text x="0" y="${yPx}" dy=".32em">${text}<title>${text}</title></text>`)}
      </svg>
      <svg
        class="plot"
        height="${heightPx}"
        role="img"
        aria-label="${title}, ${unit}; the table below has the values"
      >
        ${backdrop}${plot}
      </svg>
    </div>
    ${axisRow(axis)}
    <details>
      <summary>${title} as a table</summary>
      <div class="scroll" tabindex="0" role="region" aria-label="${title}, table">${one.table}</div>
    </details>
  </figure>`;
}

export const axisRow = ({ ticks, at, durationMs }: TimeAxis): Safe =>
  html`<div class="axis" aria-hidden="true">
    <svg class="ticks" height="20">
      ${ticks.map(
        ({ t, label }, index) =>
          html`<text
            class="tick${index % 2 === 0 ? null : ' minor'}${t > durationMs * 0.97 ? ' last' : null}"
            x="${at(t)}"
            y="10"
            dy=".32em"
            >${label}</text
          >`,
      )}
    </svg>
  </div>`;

export function legend(entries: readonly LegendEntry[]): Safe | null {
  if (entries.length === 0) return null;
  return html`<ul class="legend">
    ${entries.map(
      ({ mark, label }) =>
        html`<li>
          <svg width="12" height="12" aria-hidden="true">
            <rect class="${mark}" width="12" height="12" rx="2" /></svg
          >${label}
        </li>`,
    )}
  </ul>`;
}

/** Stretches a drawing over the width of the plot, between two heights. */
export const stretched = (yPx: number, heightPx: number, content: Part): Safe =>
  html`<svg
    y="${yPx}"
    width="100%"
    height="${heightPx}"
    viewBox="0 0 1000 ${heightPx}"
    preserveAspectRatio="none"
  >
    ${content}
  </svg>`;

const verticalLine = (name: string, x: string): Safe =>
  html`<line class="${name}" x1="${x}" x2="${x}" y2="100%" />`;

export const horizontalLine = (name: string, yPx: number): Safe =>
  html`<line class="${name}" x2="100%" y1="${yPx}" y2="${yPx}" />`;

/** The one time axis that all charts share, in per cent of the plot's width. */
export type TimeAxis = Readonly<ReturnType<typeof timeAxis>>;

export function timeAxis(durationMs: number) {
  const scale = scaleLinear([0, durationMs], [0, 100]).clamp(true);
  const asLength = (ms: number): string => percent(scale(ms));
  return {
    durationMs,
    /** A moment as an SVG length. */
    at: asLength,
    /** A stretch of time as an SVG length. */
    length: asLength,
    ticks: ticksOf(durationMs),
  };
}

const second = 1000;
const minute = 60 * second;
const hour = 60 * minute;
const stepsMs = [
  ...[0.1, 0.2, 0.5, 1, 2, 5, 10, 15, 30].map((seconds) => seconds * second),
  ...[1, 2, 5, 10, 15, 30].map((minutes) => minutes * minute),
  ...[1, 2, 4, 6, 12, 24].map((hours) => hours * hour),
];
const mostTicks = 8;

/** Round steps in seconds, minutes and hours. */
function ticksOf(durationMs: number) {
  const fits = stepsMs.find((step) => durationMs / step <= mostTicks);
  const stepMs = fits ?? Math.ceil(durationMs / mostTicks / hour / 24) * 24 * hour;
  return Array.from({ length: Math.floor(durationMs / stepMs) + 1 }, (_, index) => {
    const t = index * stepMs;
    return { t, label: tickLabel(t, stepMs) };
  });
}

function tickLabel(t: number, stepMs: number): string {
  if (t === 0) return '0';
  if (stepMs < second) return `${(t / second).toFixed(1)} s`;
  if (stepMs < minute && t < minute) return `${t / second} s`;
  if (stepMs < minute) return `${Math.floor(t / minute)}:${twoDigits((t % minute) / second)}`;
  if (stepMs < hour && t < hour) return `${t / minute} min`;
  return `${Math.floor(t / hour)}:${twoDigits((t % hour) / minute)} h`;
}

const percent = (value: number): string => `${Number(value.toFixed(2))}%`;

/** The table of a chart with a row per bucket; null leaves a bucket out. */
export function bucketTable(
  bucketMs: number,
  headings: readonly string[],
  rows: readonly (readonly Part[] | null)[],
): Safe {
  const shown = rows.map((cells, index) => {
    const startMs = index * bucketMs;
    const from = html`<th scope="row">${moment(startMs)}</th>`;
    return cells && timed(startMs, startMs + bucketMs, [from, ...cells.map(cell)]);
  });
  return table('numbers', ['From', ...headings], shown);
}

export interface SpanRow {
  readonly startMs: number;
  readonly endMs: number;
  readonly cells: readonly Part[];
}

/** The table of a chart with a row per time span. */
export function spanTable(headings: readonly string[], rows: readonly SpanRow[]): Safe {
  const shown = rows.map(({ startMs, endMs, cells }) =>
    timed(startMs, endMs, [...cells, moment(startMs), moment(endMs)].map(cell)),
  );
  return table('spans', [...headings, 'From', 'To'], shown);
}

/** The crosshair reads the rows that cover its time. */
const timed = (startMs: number, endMs: number, cells: readonly Safe[]): Safe =>
  html`<tr data-t="${startMs}" data-end="${endMs}">
    ${cells}
  </tr> `;
