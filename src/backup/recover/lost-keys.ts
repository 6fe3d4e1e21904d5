import type { StoredKeyValue } from '../../etcd/key-value.ts';
import type { CurrentKeys } from './current-keys.ts';

export interface LostKey {
  readonly stored: StoredKeyValue;
  readonly fate: 'deleted' | 'changed';
}

export interface Losses {
  kept: number;
  deleted: number;
  changed: number;
  /** Keys that did not exist before. */
  added: number;
  /** Names of the first few of each. */
  readonly examples: { fate: LostKey['fate']; key: Buffer; hasLease: boolean }[];
}

const mostExamples = 10;

export const noLosses = (): Losses => ({ kept: 0, deleted: 0, changed: 0, added: 0, examples: [] });

/** Compares earlier keys with the current ones, and counts the differences in `losses`. */
export async function* lostKeys(
  earlier: AsyncIterable<StoredKeyValue>,
  current: CurrentKeys,
  losses: Losses,
): AsyncGenerator<LostKey, void> {
  losses.added = current.keys;
  for await (const stored of earlier) {
    const fate = current.fateOf(stored);
    if (fate !== 'deleted') losses.added -= 1;
    losses[fate] += 1;
    if (fate === 'kept') continue;
    if (losses[fate] <= mostExamples)
      losses.examples.push({ fate, key: Buffer.from(stored.key), hasLease: stored.lease !== 0n });
    yield { stored, fate };
  }
}
