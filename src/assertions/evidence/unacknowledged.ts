import { type Operation, wrote, isWrite, singleRequests } from '../../record/history/operation.ts';
import { sentenceCase } from '../../lib/format.ts';
import { describeOperation } from '../assertion.ts';
import { putsOf } from './effects.ts';
import type { EventLog } from './event-log.ts';

export interface Refused {
  readonly operation: Operation;
  readonly position: number;
}

/** Writes that were not acknowledged, by their key and value; every put of the load has a unique value. */
export const unacknowledged = () => ({
  failed: new Map<string, Refused[]>(),
  unknown: new Map<string, number>(),
  /** Keys whose value a put of unknown outcome may have written again (`ignoreValue`). */
  kept: new Set<string>(),
});
type Unacknowledged = ReturnType<typeof unacknowledged>;

/** Notes a write that was refused, never sent, or of unknown outcome. */
export function noteUnacknowledged(
  into: Unacknowledged,
  operation: Operation,
  position: number,
): void {
  const { status } = operation.outcome;
  if (status === 'ok' || !isWrite(operation.request)) return;
  for (const put of putsOf(operation)) {
    const id = identity(put.key, put.value);
    if (status === 'unknown') into.unknown.set(id, position);
    else if (into.failed.has(id)) into.failed.get(id)?.push({ operation, position });
    else into.failed.set(id, [{ operation, position }]);
  }
  for (const each of status === 'unknown' ? singleRequests(operation.request) : [])
    if (each.kind === 'put' && each.ignoreValue) into.kept.add(each.key);
}

/** Writes that failed although watchers saw them, and how many of unknown outcome they saw. */
export function appearedIn(
  log: EventLog,
  { failed, unknown, kept }: Unacknowledged,
  operations: () => Iterable<Operation>,
) {
  const visible: { revision: number; refused: readonly Refused[]; seenMs: number }[] = [];
  const executed = new Set<number>();
  for (const [revision, events] of log.events) {
    for (const event of events) {
      if (event.type !== 'put') continue;
      const id = identity(event.kv.key, event.kv.value);
      const position = unknown.get(id);
      const refused = failed.get(id);
      if (position !== undefined) executed.add(position);
      else if (refused !== undefined && !kept.has(event.kv.key))
        visible.push({ revision, refused, seenMs: Infinity });
    }
  }
  // A scenario may repeat a refused put until it is acknowledged, or send a value that was there before.
  const acknowledged = new Set<number>();
  for (const { outcome, returnedMs } of visible.length === 0 ? [] : operations()) {
    if (outcome.status !== 'ok') continue;
    const { result } = outcome;
    if (wrote(result)) acknowledged.add(result.revision);
    for (const each of visible)
      if (each.revision <= result.revision) each.seenMs = Math.min(each.seenMs, returnedMs);
  }
  return {
    failed: visible
      .filter(({ revision }) => !acknowledged.has(revision))
      .flatMap(({ revision, refused, seenMs }) =>
        appliedAnyway(
          revision,
          refused.filter(({ operation }) => operation.invokedMs <= seenMs),
        ),
      ),
    unknown: executed.size,
  };
}

const mostNamed = 10;

/** Nothing tells writes of the same value apart. */
function appliedAnyway(revision: number, suspects: readonly Refused[]) {
  const last = suspects.at(-1);
  if (last === undefined) return [];
  const name = sentenceCase(describeOperation(last.operation, last.position));
  const others = suspects.length > 1 ? ', or an earlier refused write of that value,' : '';
  return {
    message: `${name}${others} was applied anyway, at revision ${revision}`,
    operations: suspects.slice(-mostNamed).map(({ position }) => position),
  };
}

export const identity = (key: string, value: string): string => `${key.length}:${key}${value}`;
