import type { KeyValue } from '../../record/history/operation.ts';
import type { Effect } from './effects.ts';
import { inRange } from './effects.ts';
import { covers, describeEvent, type EventLog } from './event-log.ts';
import type { FinalRead } from './final-read.ts';

/** Whether an acknowledged write survived, according to the evidence. */
export type Fate =
  | { readonly kind: 'present' }
  | { readonly kind: 'lost'; readonly why: string }
  /** No watcher covers its revision, and the final read does not show it. */
  | { readonly kind: 'undecided' };

export function fateOf(
  effect: Effect,
  revision: number,
  log: EventLog,
  final: FinalRead | undefined,
): Fate {
  const events = log.events.get(revision) ?? [];
  const present =
    effect.kind === 'put'
      ? events.some(
          (event) =>
            event.type === 'put' && event.kv.key === effect.key && isValueOf(effect, event.kv),
        )
      : events.filter(
          (event) => event.type === 'delete' && inRange(event.key, effect.key, effect.end),
        ).length >= effect.deleted;
  if (present) return { kind: 'present' };
  if (covers(log, revision)) {
    const holds =
      events.length === 0
        ? `watchers saw no event at revision ${revision}`
        : `revision ${revision} is ${events.slice(0, 3).map(describeEvent).join(' and ')} instead`;
    return { kind: 'lost', why: holds };
  }
  return final === undefined ? { kind: 'undecided' } : fateByRead(effect, revision, final);
}

const isValueOf = ({ value }: Effect & { kind: 'put' }, kv: KeyValue): boolean =>
  value === undefined || value === kv.value;

/** A read at a revision before the write shows that it is lost. A newer revision of the key shows nothing. */
function fateByRead(effect: Effect, revision: number, final: FinalRead): Fate {
  if (final.revision < revision)
    return {
      kind: 'lost',
      why: `${final.source} ends at revision ${final.revision}`,
    };
  const kv = final.values.get(effect.key);
  if (kv === undefined) return { kind: 'undecided' };
  if (effect.kind === 'put' && kv.modRevision === revision && isValueOf(effect, kv))
    return { kind: 'present' };
  // A transaction may delete a key and write it again.
  const isRewritten = effect.kind !== 'put' && kv.modRevision === revision;
  if (kv.modRevision > revision || isRewritten) return { kind: 'undecided' };
  return {
    kind: 'lost',
    why: `${final.source} (revision ${final.revision}) has key ${JSON.stringify(effect.key)} from revision ${kv.modRevision}`,
  };
}
