import type { RecordedClient } from '../load/recorded-client.ts';

/** etcd accepts up to 128 operations per transaction by default. */
const perTransaction = 100;
const atATime = 4;
/** Far below the limit for a request, so that a slow cluster answers in time. */
const transactionBytes = 256 * 1024;

/** Writes `count` keys under `prefix`, each once, in transactions of 100 keys. */
export const writeKeys = (
  client: RecordedClient,
  { prefix, count }: { readonly prefix: string; readonly count: number },
): Promise<void> =>
  writeEach(
    client,
    Array.from({ length: count }, (_, index) => `${prefix}${index}`),
  );

/** Writes a unique value to each key, padded to `valueBytes`. */
export async function writeEach(
  client: RecordedClient,
  keys: readonly string[],
  valueBytes = 0,
): Promise<void> {
  const size = Math.min(perTransaction, Math.ceil(transactionBytes / valueBytes));
  let next = 0;
  const writeInTurn = async (): Promise<void> => {
    while (next < keys.length) {
      next += size;
      const success = keys
        .slice(next - size, next)
        .map((key) => ({ kind: 'put', key, value: `${key}#`.padEnd(valueBytes, '.') }) as const);
      await client.must({ kind: 'txn', compare: [], success, failure: [] });
    }
  };
  await Promise.all(Array.from({ length: atATime }, writeInTurn));
}
