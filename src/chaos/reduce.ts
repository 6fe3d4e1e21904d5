import { durationMs, durationText } from '../lib/duration.ts';
import type { Action, Sequence } from '../record/sequence.ts';

const shortestMs = 250;

/**
 * Smaller versions of a sequence, in the order in which to try them: without halves, quarters … and single actions
 * (delta debugging), then with shorter actions. After one that still fails, begin anew with it.
 */
export function* smaller(sequence: Sequence): Generator<Sequence> {
  const { length } = sequence;
  // The load alone may be enough.
  if (length === 1) yield [];
  for (let size = half(length); size >= 1; size = half(size))
    for (let from = 0; from < length; from += size) yield without(sequence, from, from + size);
  const shorter = sequence.map(halved);
  if (shorter.some((action, index) => action.for !== sequence[index]?.for)) yield shorter;
}

/**
 * The last group of a sequence, the last two, four …: whatever broke the cluster probably happened last. Each begins when
 * the cluster has recovered.
 */
export function* endsOf(sequence: Sequence): Generator<Sequence> {
  const starts = sequence.flatMap(({ at }, index) => (at === 'recovery' ? [index] : []));
  for (let groups = 1; groups < starts.length; groups *= 2)
    yield sequence.slice(starts.at(-groups));
  yield sequence;
}

/** Ends with 1, then 0. */
const half = (size: number): number => (size === 1 ? 0 : Math.ceil(size / 2));

/** What remains keeps its meaning: the members that it acts on, and a cluster that has recovered before it. */
function without(sequence: Sequence, from: number, to: number): Sequence {
  const removed = sequence.slice(from, to);
  const [next, ...rest] = sequence.slice(to);
  if (next === undefined) return sequence.slice(0, from);
  const named = next.on === 'same' ? removed.findLast((each) => each.on !== 'same') : undefined;
  const on = named && (named.on ?? 'leader');
  const recovers = from === 0 || removed.some(({ at }) => at === 'recovery');
  return [
    ...sequence.slice(0, from),
    { ...next, ...(on && { on }), ...(recovers && { at: 'recovery' }) },
    ...rest,
  ];
}

function halved(action: Action): Action {
  if (action.for === undefined) return action;
  const ms = Math.max(shortestMs, Math.round(durationMs(action.for) / 2));
  return ms < durationMs(action.for) ? { ...action, for: durationText(ms) } : action;
}
