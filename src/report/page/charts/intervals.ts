import type { Fault } from '../../../facts/faults.ts';
import { count, moment, cutText } from '../../../lib/format.ts';
import type { Proof } from '../../model/proof.ts';
import { kindOf, operationLabel } from '../../operation-text.ts';
import { html, type Safe } from '../html.ts';
import { type IntervalRow, precedenceArrows } from './precedence-arrows.ts';
import { at, axisMarks, type ProofAxis, proofAxis } from './proof-axis.ts';

const axisPx = 24;

/** The operations that prove a violation, drawn against time, a lane per client and member. */
export function intervalDiagram(proof: Proof, faults: readonly Fault[]): Safe {
  const axis = proofAxis(proof.operations);
  const lanes = intervalLanes(proof);
  const rows = lanes.flatMap((lane) => lane.rows);
  const heightPx = lanes.reduce((sum, lane) => sum + lane.heightPx, 0);
  const during = faults.filter(({ startMs, endMs }) => startMs < axis.toMs && endMs > axis.fromMs);
  return html`<figure class="intervals">
    <div class="scroll" tabindex="0" role="region" aria-label="Interval diagram">
      <div class="frame">
        <svg class="gutter" height="${heightPx + axisPx}" aria-hidden="true">
          ${lanes.map(laneLabel)}
        </svg>
        <svg
          class="plot"
          height="${heightPx + axisPx}"
          role="img"
          aria-label="Operations over time; the table below lists them"
        >
          ${during.map((fault) => band(axis, fault, heightPx))} ${axisMarks(axis, heightPx)}
          ${lanes.map(({ topPx }) => html`<line class="lane" x2="100%" y1="${topPx}" y2="${topPx}" />`)}
          <line class="lane" x2="100%" y1="${heightPx}" y2="${heightPx}" />
          ${precedenceArrows(axis, proof, rows)} ${rows.map((row) => interval(axis, row))}
        </svg>
      </div>
    </div>
    <figcaption>${caption(proof, axis, during)}</figcaption>
  </figure>`;
}

function laneLabel({ client, member, topPx, isProof }: IntervalLane): Safe {
  return html`<text class="${isProof ? 'who' : 'who beside'}" x="0" y="${topPx + 17}"
    >client ${client} <tspan x="0" dy="15">at ${member}</tspan
    ><title>client ${client} at ${member}</title></text
  >`;
}

function band(axis: ProofAxis, { startMs, endMs, title }: Fault, heightPx: number): Safe {
  const [x1, x2] = [axis.percent(startMs), axis.percent(endMs)];
  return html`<rect class="fault-band" x="${at(x1)}" width="${at(x2 - x1)}" height="${heightPx}">
    <title>${title}</title>
  </rect>`;
}

function caption(
  { neighbours, cutOperations }: Proof,
  { originMs }: ProofAxis,
  during: readonly Fault[],
): string {
  const { shown, cut } = neighbours;
  return [
    `Solid bars are writes, hollow bars are reads. A bar that fades out has an unknown outcome; × marks a failure. Time 0 is ${moment(originMs)} into the run.`,
    ...(during.length === 0 ? [] : [`Shaded: ${during.map(({ title }) => title).join('; ')}.`]),
    ...(shown.length === 0 ? [] : ['Thin bars are other operations on the same keys.']),
    ...(cut === 0 ? [] : [`${count(cut)} more of these are not shown.`]),
    ...(cutOperations === 0
      ? []
      : [`${count(cutOperations)} more operations of this violation are not shown.`]),
  ].join(' ');
}

const mostCharacters = 64;
/** A label is at the side of its bar that has more room. */
const middle = 52;

/**
 * One operation from its invocation to its return, with a label above it. Writes are solid, reads hollow, and
 * failures crossed out. An unknown outcome is open to the right, because it may take effect at any later time.
 */
export function interval(axis: ProofAxis, { placed, yPx, barPx, isProof }: IntervalRow): Safe {
  const { operation, position } = placed;
  const { invokedMs, returnedMs, outcome } = operation;
  const [x1, x2] = [axis.percent(invokedMs), axis.percent(returnedMs)];
  const isOpen = outcome.status === 'unknown';
  const end = isOpen ? 100 : x2;
  const y = yPx - barPx / 2;
  const label = operationLabel(operation);
  const side = x1 <= middle ? 'label' : 'label end';
  const endMark = isOpen ? givenUp : cap;
  const shape = `${kindOf(operation)} ${outcome.status}`;
  return html`<g class="interval ${isProof ? 'proves' : 'beside'} ${shape}">
    <title>#${position} ${label}</title>
    <rect x="${at(x1)}" y="${y}" width="${at(end - x1)}" height="${barPx}" />
    ${invokedMs < axis.fromMs ? null : cap(x1, y, barPx)}
    ${returnedMs > axis.toMs ? null : endMark(x2, y, barPx)}
    ${outcome.status === 'failed' || outcome.status === 'never-sent' ? cross(x2, yPx, barPx) : null}
    <text class="${side}" x="${at(x1)}" y="${y - 6}" dx="${x1 <= middle ? 0 : -7}"
      >${cutText(label, mostCharacters)}</text
    >
  </g>`;
}

/** The ends have a fixed width, so that even the shortest operation is visible. */
const cap = (x: number, y: number, barPx: number): Safe =>
  html`<line class="cap" x1="${at(x)}" x2="${at(x)}" y1="${y - 2}" y2="${y + barPx + 2}" />`;

const givenUp = (x: number, y: number, barPx: number): Safe =>
  html`<line class="given-up" x1="${at(x)}" x2="${at(x)}" y1="${y - 2}" y2="${y + barPx + 2}">
    <title>the client stopped waiting here</title>
  </line>`;

const cross = (x: number, yPx: number, barPx: number): Safe =>
  html`<text class="cross" x="${at(x)}" y="${yPx}" dx="9" dy="${barPx > 8 ? '.36em' : '.4em'}"
    >×</text
  >`;

/** The operations of one client, which never overlap. */
export interface IntervalLane {
  readonly client: number;
  readonly member: string;
  readonly topPx: number;
  readonly heightPx: number;
  readonly isProof: boolean;
  readonly rows: readonly IntervalRow[];
}

const proving = { rowPx: 46, barPx: 14, labelPx: 24 };
const beside = { rowPx: 30, barPx: 5, labelPx: 18 };
const lanePaddingPx = 5;

/** Lanes from top to bottom: first those with evidence, each group in order of its first operation. */
function intervalLanes({ operations, neighbours }: Proof): IntervalLane[] {
  const all = [
    ...operations.map((placed) => ({ placed, isProof: true })),
    ...neighbours.shown.map((placed) => ({ placed, isProof: false })),
  ];
  const lanes: IntervalLane[] = [];
  let topPx = 0;
  // A client that switches to another member gets a new lane, because the label names both.
  const groups = Map.groupBy(
    all,
    ({ placed }) => `${placed.operation.client} ${placed.operation.member}`,
  );
  for (const members of groups.values()) {
    const lane = laneOf(members, topPx);
    lanes.push(lane);
    topPx += lane.heightPx;
  }
  return lanes;
}

type Unplaced = Pick<IntervalRow, 'placed' | 'isProof'>;

function laneOf(operations: readonly Unplaced[], topPx: number): IntervalLane {
  const ordered = operations.toSorted(
    (a, b) => a.placed.operation.invokedMs - b.placed.operation.invokedMs,
  );
  let heightPx = lanePaddingPx;
  const rows = ordered.map(({ placed, isProof }): IntervalRow => {
    const { rowPx, barPx, labelPx } = isProof ? proving : beside;
    const yPx = topPx + heightPx + labelPx + barPx / 2;
    heightPx += rowPx;
    return { placed, isProof, yPx, barPx };
  });
  const [first] = ordered;
  return {
    client: first?.placed.operation.client ?? -1,
    member: first?.placed.operation.member ?? '',
    topPx,
    heightPx: heightPx + lanePaddingPx,
    isProof: operations.some(({ isProof }) => isProof),
    rows,
  };
}
