import type { Epoch } from '../../record/history/epoch.ts';
import { singleRequests } from '../../record/history/operation.ts';
import { effectsOf, inRange } from './effects.ts';
import { covers, type EventLog, type Interval } from './event-log.ts';
import { fateByRead } from './fate.ts';
import type { FinalRead } from './final-read.ts';

/**
 * An acknowledged write without an event was lost, or a watch has dropped its event. Unless the final read shows a loss,
 * too, this returns the log without the claim to cover such revisions.
 */
export function withoutDropped(
  epoch: Epoch,
  log: EventLog,
  final: FinalRead,
): EventLog | undefined {
  const writes = [...epoch.operations()].flatMap((operation) => {
    const { outcome } = operation;
    if (outcome.status !== 'ok') return [];
    return effectsOf(operation).map((effect) => ({ effect, revision: outcome.result.revision }));
  });
  const silent = writes
    .map(({ revision }) => revision)
    .filter((revision) => !log.events.has(revision) && covers(log, revision));
  if (silent.length === 0) return undefined;
  const mayBeDeleted = deletableIn(epoch);
  const showsLoss = writes
    // A recovery may have undone later ones on purpose.
    .filter(({ revision }) => epoch.next === undefined || revision <= final.revision)
    .some(
      ({ effect, revision }) =>
        fateByRead(effect, revision, final).kind === 'lost' ||
        (effect.kind === 'put' && !final.values.has(effect.key) && !mayBeDeleted(effect.key)),
    );
  if (showsLoss) return undefined;
  const holes = silent.toSorted((a, b) => a - b);
  return { ...log, covered: log.covered.flatMap((interval) => split(interval, holes)) };
}

/** Whether a key ever had a lease, or was in the range of a delete. */
function deletableIn(epoch: Epoch): (key: string) => boolean {
  const keys = new Set<string>();
  const ranges = new Map<string, { key: string; end: string }>();
  for (const { request } of epoch.operations())
    for (const one of singleRequests(request)) {
      if (one.kind === 'delete' && one.end)
        ranges.set(`${one.key} ${one.end}`, { key: one.key, end: one.end });
      else if (one.kind === 'delete' || (one.kind === 'put' && (one.lease ?? one.ignoreLease)))
        keys.add(one.key);
    }
  return (key) => keys.has(key) || ranges.values().some((each) => inRange(key, each.key, each.end));
}

function split({ from, through }: Interval, holes: readonly number[]): Interval[] {
  const inner = holes.filter((hole) => from <= hole && hole <= through);
  return [from - 1, ...inner]
    .map((before, at) => ({ from: before + 1, through: (inner[at] ?? through + 1) - 1 }))
    .filter((part) => part.from <= part.through);
}
