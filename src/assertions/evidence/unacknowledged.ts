import { type Operation, wrote, isWrite, singleRequests } from '../../record/history/operation.ts';
import { sentenceCase } from '../../report/format.ts';
import { describeOperation } from '../assertion.ts';
import { putsOf } from './effects.ts';
import type { EventLog } from './event-log.ts';

/** Writes that were not acknowledged, by their key and value; every put of the load has a unique value. */
export const unacknowledged = () => ({
  failed: new Map<string, { readonly operation: Operation; readonly position: number }>(),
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
    else if (!into.failed.has(id)) into.failed.set(id, { operation, position });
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
  const visible: { revision: number; sentMs: number; message: string; operations: number[] }[] = [];
  const executed = new Set<number>();
  for (const [revision, events] of log.events) {
    for (const event of events) {
      if (event.type !== 'put') continue;
      const id = identity(event.kv.key, event.kv.value);
      const position = unknown.get(id);
      const refused = failed.get(id);
      if (position !== undefined) executed.add(position);
      else if (refused !== undefined && !kept.has(event.kv.key)) {
        const message = `${sentenceCase(describeOperation(refused.operation, refused.position))} was applied anyway, at revision ${revision}`;
        visible.push({
          revision,
          sentMs: refused.operation.invokedMs,
          message,
          operations: [refused.position],
        });
      }
    }
  }
  // A scenario may repeat a refused put until it is acknowledged, or send a value that was there before.
  const explained = new Set<number>();
  for (const { outcome, returnedMs } of visible.length === 0 ? [] : operations()) {
    if (outcome.status !== 'ok') continue;
    const { result } = outcome;
    if (wrote(result)) explained.add(result.revision);
    for (const { revision, sentMs } of visible)
      if (returnedMs < sentMs && revision <= result.revision) explained.add(revision);
  }
  return {
    failed: visible
      .filter(({ revision }) => !explained.has(revision))
      .map(({ message, operations: positions }) => ({ message, operations: positions })),
    unknown: executed.size,
  };
}

export const identity = (key: string, value: string): string => `${key.length}:${key}${value}`;
