import type { Epoch } from '../../record/history/epochs.ts';
import { effectsOf } from './effects.ts';
import { describeEvent } from './event-log.ts';

/** The first put that two members have at different revisions. From there on, a revision identifies no write. */
export interface Renumbering {
  readonly key: string;
  readonly value: string;
  /** The higher one. */
  readonly revision: number;
  readonly message: string;
}

/** Compares the watchers of members, by puts of a value that was acknowledged once. */
export function renumbering(epoch: Epoch): Renumbering | undefined {
  const times = new Map<string, number>();
  for (const operation of epoch.operations())
    for (const effect of effectsOf(operation)) {
      if (effect.kind !== 'put') continue;
      const id = JSON.stringify([effect.key, effect.value]);
      times.set(id, (times.get(id) ?? 0) + 1);
    }
  const first = new Map<string, { member: string; revision: number }>();
  const repeated = new Set<string>();
  const found = new Map<string, Renumbering>();
  const seen = new Map<string, number>();
  for (const { member, events } of epoch.watchRecords())
    for (const event of events) {
      if (event.type !== 'put') continue;
      const { key, value, modRevision: revision } = event.kv;
      const id = JSON.stringify([key, value]);
      if (times.get(id) !== 1) continue;
      // One member has it twice, as after a put that keeps the value.
      if ((seen.get(member + id) ?? revision) !== revision) repeated.add(id);
      seen.set(member + id, revision);
      const other = first.get(id) ?? { member, revision };
      first.set(id, other);
      if (other.revision === revision) continue;
      const [low, high] =
        other.revision < revision ? [other, { member, revision }] : [{ member, revision }, other];
      const message = `Members number writes differently: ${describeEvent(event)} is revision ${low.revision} on ${low.member} and ${high.revision} on ${high.member}`;
      found.set(id, { key, value, revision: high.revision, message });
    }
  return [...found]
    .flatMap(([id, each]) => (repeated.has(id) ? [] : each))
    .toSorted((one, other) => one.revision - other.revision)[0];
}
