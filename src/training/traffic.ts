import type { Member } from '../cluster/member.ts';
import type { EtcdClient } from '../etcd/client.ts';
import type { Random } from '../lib/random.ts';
import { sleep } from '../lib/wait.ts';
import { trackGaps, type WriteGaps } from '../load/write-gaps.ts';

/** An acknowledged write. */
export interface Written {
  readonly value: string;
  /** Whether the rest of the value may change. */
  readonly isPart?: true;
  readonly atMs: number;
}

/** An application that takes orders. It knows what the cluster must still contain. */
export interface Traffic extends AsyncDisposable {
  /** By key. No key is written twice. */
  readonly written: ReadonlyMap<string, Written>;
  readonly gaps: WriteGaps;
  /** Runs `body` while no order is being written. */
  whileQuiet<T>(body: () => Promise<T>): Promise<T>;
}

const everyMs = 50;
const deadlineMs = 1000;
/** A cluster that works acknowledges an order within this time. */
const servesWithinMs = 500;
const perTransaction = 100;

/**
 * Writes the data of a shop, then orders. Each member has its own client, so that one that hangs is no outage. Throws if
 * the data is refused.
 */
export async function startTraffic(
  members: readonly Member[],
  nowMs: () => number,
  random: Random,
): Promise<Traffic> {
  const written = new Map<string, Written>();
  const gaps = trackGaps(nowMs);
  const stopping = new AbortController();
  let last: Promise<unknown> = Promise.resolve();
  const inTurn = <T>(body: () => Promise<T>): Promise<T> => {
    const next = last.then(body, body);
    last = next;
    return next;
  };
  const pending = new Map<Member, Promise<boolean>>();
  const whileQuiet = <T>(body: () => Promise<T>): Promise<T> =>
    inTurn(async () => {
      const wasServing = gaps.sinceLastMs() < servesWithinMs;
      // One member that hangs is no outage, but it is one if the last orders of all members fail.
      const isServing = (await Promise.all(pending.values())).includes(true) && wasServing;
      try {
        return await body();
      } finally {
        if (isServing) gaps.skip();
      }
    });
  const order = async (key: string, value: string, client: EtcdClient): Promise<boolean> => {
    const { status } = await client.perform(
      { kind: 'put', key, value },
      { deadlineMs, requireLeader: true },
    );
    if (status !== 'ok') return false;
    written.set(key, { value, atMs: nowMs() });
    gaps.acknowledged();
    return true;
  };
  let number = 0;
  const takeOrders = async (member: Member, index: number): Promise<void> => {
    // The clients start one after another, and together send an order every `everyMs`.
    await sleep(index * everyMs, stopping.signal);
    while (!stopping.signal.aborted) {
      const key = `orders/${String(++number).padStart(6, '0')}`;
      const value = `${random.integer(20) + 1} × ${products[random.integer(products.length)]}`;
      let isTaken = false;
      while (!isTaken && !stopping.signal.aborted) {
        // Only sending takes a turn; waiting for the answer would hold up the other clients.
        await inTurn(async () => void pending.set(member, order(key, value, member.client)));
        isTaken = (await pending.get(member)) === true;
        await sleep(members.length * everyMs, stopping.signal);
      }
    }
  };
  const [first] = members;
  if (first) await writeShop(first.client, written, nowMs, random);
  const taking = Promise.all(members.map(takeOrders));
  return {
    written,
    gaps,
    whileQuiet,
    async [Symbol.asyncDispose]() {
      stopping.abort();
      await taking;
    },
  };
}

const products = ['tea', 'coffee', 'cocoa', 'honey', 'rice', 'salt', 'sugar', 'pepper'];

async function writeShop(
  client: EtcdClient,
  written: Map<string, Written>,
  nowMs: () => number,
  random: Random,
): Promise<void> {
  const tiers = ['gold', 'iron', 'none'];
  const keys = [
    ...products.map((name) => [`prices/${name}`, `${name}: ${random.integer(900) + 100} cents`]),
    ...['currency', 'country', 'payment', 'delivery', 'discount', 'returns'].flatMap((name) =>
      ['shop', 'phone', 'partner'].map((where) => [
        `config/${where}/${name}`,
        `${name}-${random.integer(1000)}`,
      ]),
    ),
    ...Array.from({ length: 1000 }, (_, index) => [
      `customers/${String(index).padStart(4, '0')}`,
      `tier=${tiers[random.integer(tiers.length)]} since=${2010 + random.integer(15)}`,
    ]),
  ] as [string, string][];
  for (let from = 0; from < keys.length; from += perTransaction) {
    const some = keys.slice(from, from + perTransaction);
    const success = some.map(([key, value]) => ({ kind: 'put', key, value }) as const);
    const outcome = await client.perform(
      { kind: 'txn', compare: [], success, failure: [] },
      { deadlineMs: 10_000 },
    );
    if (outcome.status !== 'ok')
      throw new Error(`the cluster refused the data of the exercise: ${outcome.error.message}`);
    for (const [key, value] of some) written.set(key, { value, atMs: nowMs() });
  }
}
