import { acknowledgedWrite, type Operation } from '../../../record/history/operation.ts';
import { milliseconds } from '../../../lib/format.ts';
import type { Proof, PlacedOperation } from '../../model/proof.ts';
import { html, type Safe } from '../html.ts';
import { at, type ProofAxis } from './proof-axis.ts';

/** Arrows from the end of an operation to the start of the next one. */
export const precedenceArrows = (
  axis: ProofAxis,
  { operations }: Proof,
  rows: readonly IntervalRow[],
): Safe =>
  html`${precedencesOf(operations).map((one) => {
    const before = rows.find(({ placed }) => placed.position === one.before);
    const after = rows.find(({ placed }) => placed.position === one.after);
    return before === undefined || after === undefined ? null : arrow(axis, one, before, after);
  })}`;

function arrow(
  axis: ProofAxis,
  { gapMs, isViolated }: Precedence,
  before: IntervalRow,
  after: IntervalRow,
): Safe {
  const from = axis.percent(before.placed.operation.returnedMs);
  const to = axis.percent(after.placed.operation.invokedMs);
  const headPx = after.yPx + (after.yPx > before.yPx ? -1 : 1) * (after.barPx / 2 + 5);
  return html`<g class="precedence ${isViolated ? 'violated' : 'plain'}">
    <line x1="${at(from)}" x2="${at(to)}" y1="${before.yPx}" y2="${before.yPx}" />
    <line
      x1="${at(to)}"
      x2="${at(to)}"
      y1="${before.yPx}"
      y2="${headPx}"
      marker-end="url(#${isViolated ? 'arrow-violated' : 'arrow-plain'})"
    />
    <text x="${at((from + to) / 2)}" y="${before.yPx + 16}">${milliseconds(gapMs)} before</text>
  </g>`;
}

/** Arrow heads and gradients that all diagrams of a report share. */
export const intervalDefinitions = (): Safe =>
  html`<svg class="patterns" width="0" height="0" aria-hidden="true">
    <defs>
      ${['violated', 'plain'].map(
        (name) =>
          html`<marker
            id="arrow-${name}"
            class="head ${name}"
            viewBox="0 0 8 8"
            refX="7"
            refY="4"
            markerWidth="8"
            markerHeight="8"
            markerUnits="userSpaceOnUse"
            orient="auto"
          >
            <path d="M0 0 8 4 0 8Z" />
          </marker>`,
      )}
      ${['write', 'read', 'other'].map(
        (kind) =>
          html`<linearGradient id="fade-${kind}" class="fade ${kind}">
            <stop offset="0" />
            <stop offset="1" stop-opacity="0" />
          </linearGradient>`,
      )}
    </defs>
  </svg>`;

/** Two operations in real-time order: the first returned before the second was invoked. */
export interface Precedence {
  readonly before: number;
  readonly after: number;
  readonly gapMs: number;
  /** The revisions in their responses contradict this order. */
  readonly isViolated: boolean;
}

const most = 3;

/** The closest pairs whose order the revisions contradict or, without any, the other pairs. */
export function precedencesOf(operations: readonly PlacedOperation[]): Precedence[] {
  const pairs = operations
    .flatMap((before) => operations.map((after) => precedence(before, after)))
    .filter((pair) => pair !== null)
    .toSorted((a, b) => a.gapMs - b.gapMs);
  const violated = pairs.filter((pair) => pair.isViolated);
  const shown = violated.length > 0 ? violated : pairs;
  const closest = shown.filter(
    (pair, index) => shown.findIndex(({ after }) => after === pair.after) === index,
  );
  return closest.slice(0, most);
}

function precedence(before: PlacedOperation, after: PlacedOperation): Precedence | null {
  const gapMs = after.operation.invokedMs - before.operation.returnedMs;
  // Operations that touch are concurrent, and an unknown outcome has no end.
  if (gapMs <= 0 || before.operation.outcome.status === 'unknown') return null;
  const isViolated = contradicts(before.operation, after.operation);
  return { before: before.position, after: after.position, gapMs, isViolated };
}

function contradicts(before: Operation, after: Operation): boolean {
  if (before.outcome.status !== 'ok' || after.outcome.status !== 'ok') return false;
  const [earlier, later] = [before.outcome.result.revision, after.outcome.result.revision];
  return acknowledgedWrite(after) ? later <= earlier : later < earlier;
}

/** Where an operation is drawn. Each has its own row, so that labels do not overlap. */
export interface IntervalRow {
  readonly placed: PlacedOperation;
  readonly isProof: boolean;
  /** The middle of its bar. */
  readonly yPx: number;
  readonly barPx: number;
}
