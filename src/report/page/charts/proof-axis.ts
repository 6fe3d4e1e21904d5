import { signed } from '../../../lib/format.ts';
import { scaleLinear } from 'd3-scale';
import { knownMs, type PlacedOperation } from '../../model/proof.ts';
import { html, type Safe } from '../html.ts';

/** The time axis of one diagram, which starts with the first operation. */
export interface ProofAxis {
  readonly fromMs: number;
  readonly toMs: number;
  /** Zero of the axis: the invocation of the first operation. */
  readonly originMs: number;
  /** A moment of the run in percent of the width, from 0 to 100. */
  readonly percent: (t: number) => number;
  readonly ticks: readonly { readonly x: number; readonly label: string }[];
}

/** Room at both ends, as a share of the length. */
const margin = 0.22;
const leastMs = 1;
/** Labels nearer to the edge than this, in percent, would be cut off. */
const edge = 4;

export function proofAxis(operations: readonly PlacedOperation[]): ProofAxis {
  const originMs = Math.min(...operations.map(({ operation }) => operation.invokedMs));
  const known = Math.max(...operations.map(({ operation }) => knownMs(operation)));
  const given = Math.max(...operations.map(({ operation }) => operation.returnedMs));
  // If all outcomes are unknown, show the operations up to their deadlines.
  const endMs = known > originMs ? known : given;
  const roomMs = Math.max((endMs - originMs) * margin, leastMs / 2);
  const [fromMs, toMs] = [originMs - roomMs, endMs + roomMs];
  const scale = scaleLinear([fromMs, toMs], [0, 100]).clamp(true);
  const offsets = scaleLinear([fromMs - originMs, toMs - originMs], [0, 100]);
  return {
    fromMs,
    toMs,
    originMs,
    percent: (t) => scale(t),
    ticks: offsets
      .ticks(6)
      .map((offset) => ({ x: offsets(offset), label: offsetText(offset) }))
      .filter(({ x }) => x > edge && x < 100 - edge),
  };
}

/** Grid lines over the whole height, and under them their labels. */
export const axisMarks = ({ ticks }: ProofAxis, heightPx: number): Safe =>
  html`${ticks.map(
    ({ x, label }) =>
      html`<line class="grid" x1="${at(x)}" x2="${at(x)}" y2="${heightPx}" /><text
          class="tick-label"
          x="${at(x)}"
          y="${heightPx + 16}"
          >${label}</text
        >`,
  )}`;

export const at = (percent: number): string => `${Number(percent.toFixed(2))}%`;

function offsetText(ms: number): string {
  const isLong = Math.abs(ms) >= 10_000;
  const value = Number((isLong ? ms / 1000 : ms).toPrecision(6));
  return `${signed(value)} ${isLong ? 's' : 'ms'}`;
}
