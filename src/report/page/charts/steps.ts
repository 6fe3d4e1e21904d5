import type { Fault } from '../../../facts/faults.ts';
import type { Step } from '../../../facts/steps.ts';
import { duration } from '../../../lib/format.ts';
import type { ReportModel } from '../../model.ts';
import { html, type Safe } from '../html.ts';
import { type Canvas, chart, spanTable } from './frame.ts';

const rowPx = 26;
const barPx = 20;
const mostRows = 8;

interface Bar {
  readonly name: string;
  readonly mark: string;
  readonly startMs: number;
  readonly endMs: number;
}

/** Steps of the drill and, below them, its faults, in as few rows as possible. */
export function stepsChart(canvas: Canvas, { steps, faults, powerCuts }: ReportModel): Safe {
  const faultBars = [...faults.map(faultBar), ...powerCuts.map(cutBar)].toSorted(
    (a, b) => a.startMs - b.startMs,
  );
  const rows = [...packed(steps.map(stepBar)), ...packed(faultBars)].slice(0, mostRows);
  const firstFaultRow = packed(steps.map(stepBar)).length;
  return chart(canvas, {
    id: 'steps',
    title: 'Steps and faults',
    unit: 'what the drill did',
    legend: [],
    heightPx: Math.max(1, rows.length) * rowPx,
    gutter: [
      { yPx: rowPx / 2, text: 'steps' },
      ...(faultBars.length === 0 ? [] : [{ yPx: (firstFaultRow + 0.5) * rowPx, text: 'faults' }]),
    ],
    plot: rows.map((row, index) => row.map((one) => bar(canvas, one, index * rowPx))),
    table: spanTable(
      ['Name', 'Kind', 'Duration'],
      [...steps.map(stepBar), ...faultBars]
        .toSorted((a, b) => a.startMs - b.startMs)
        .map((one) => ({
          startMs: one.startMs,
          endMs: one.endMs,
          cells: [one.name, kinds[one.mark] ?? one.mark, lasted(one)],
        })),
    ),
  });
}

const kinds: Record<string, string> = {
  'step-done': 'step',
  'step-failed': 'failed step',
  'step-running': 'unfinished step',
  'fault-bar': 'fault',
};

function stepBar({ name: title, skipped, outcome, startMs, endMs }: Step): Bar {
  const name = skipped === undefined ? title : `Skipped: ${title} (${skipped})`;
  return { name, mark: `step-${outcome}`, startMs, endMs };
}

function faultBar({ title, startMs, endMs }: Fault): Bar {
  return { name: title, mark: 'fault-bar', startMs, endMs };
}

/** A moment. */
function cutBar({ cut, atMs }: ReportModel['powerCuts'][number]): Bar {
  return { name: `Power cut ${cut}`, mark: 'fault-bar', startMs: atMs, endMs: atMs };
}

const lasted = ({ startMs, endMs }: Bar): string =>
  endMs === startMs ? '' : duration(endMs - startMs);

/** Puts bars into rows without overlaps, in order of their start. */
function packed(bars: readonly Bar[]): Bar[][] {
  const rows: Bar[][] = [];
  for (const one of bars) {
    const row = rows.find((other) => (other.at(-1)?.endMs ?? 0) <= one.startMs);
    if (row === undefined) rows.push([one]);
    else row.push(one);
  }
  return rows;
}

function bar({ axis }: Canvas, one: Bar, topPx: number): Safe {
  const { name, mark, startMs, endMs } = one;
  const x = axis.at(startMs);
  const length = endMs === startMs ? '3' : axis.length(endMs - startMs);
  const y = topPx + (rowPx - barPx) / 2;
  return html`<svg x="${x}" y="${y}" width="${length}" height="${barPx}">
    <rect class="${mark}" width="100%" height="100%" rx="3">
      <title>${[name, lasted(one)].filter(Boolean).join(', ')}</title>
    </rect>
    <text class="bar-label" x="6" y="${barPx / 2}" dy=".34em">${name}</text>
  </svg>`;
}
