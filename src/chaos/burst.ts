import type { Member } from '../cluster/member.ts';
import { type ParameterValues, choice, integer } from '../lib/parameters.ts';
import { type RecordedClient, newProcess } from '../load/recorded-client.ts';
import { requestSource } from '../load/requests.ts';
import { loadSpec } from '../load/spec.ts';
import type { Stage } from '../run/stage.ts';
import { writeKeys } from '../steps/write-keys.ts';

export const burstParameters = {
  requests: choice(['put', 'txn', 'range-txn'], 'put', 'what to send, as in the `mix` of a load'),
  keys: integer({ min: 1, max: 100_000 }, 500, 'number of keys'),
  bytes: integer({ min: 1, max: 1_000_000 }, 32, 'size of each value'),
};

const atATime = 32;
const each = 25;
const afterFailureMs = 100;
const prefix = 'drill/burst/';

/**
 * Sends 800 writes as fast as the member answers. Followers that are away during several of them need a snapshot, and
 * large values or slow transactions keep every member busy. `begins` returns the time after which no more are sent.
 * Resolves with a reason if none was acknowledged.
 */
export async function sendBurst(
  { client, load, random, nowMs }: Pick<Stage, 'client' | 'load' | 'random' | 'nowMs'>,
  member: Member,
  { requests, keys, bytes }: ParameterValues<typeof burstParameters>,
  begins: () => number,
): Promise<string | undefined> {
  const spec = loadSpec({
    mix: { [requests]: 1 },
    keys,
    valueBytes: bytes,
    prefix,
  });
  const seed = random.integer(2 ** 30);
  const to = client(member);
  if (requests === 'range-txn') await fill(to, keys);
  const untilMs = begins();
  let acknowledged = 0;
  const send = async (): Promise<void> => {
    const source = requestSource(spec, seed, newProcess()); // no value may be written twice
    for (let sent = 0; sent < each; sent += 1) {
      const { status } = await to.perform(source.next());
      if (status !== 'ok') return load.run(afterFailureMs);
      acknowledged += 1;
      if (nowMs() >= untilMs) return;
    }
  };
  await Promise.all(Array.from({ length: atATime }, send));
  return acknowledged > 0 ? undefined : `${member.name} acknowledged no write`;
}

/** These transactions are slow because they compare many keys. */
async function fill(to: RecordedClient, wanted: number): Promise<void> {
  const range = { kind: 'range', key: prefix, end: `${prefix}~`, countOnly: true } as const;
  const count = wanted - (await to.must(range)).count;
  if (count > 0) await writeKeys(to, { prefix: `${prefix}${newProcess()}/`, count });
}
