import { overdueAfterMs } from '../checker/properties/lease/lease-facts.ts';
import { type Random, seededRandom } from '../lib/random.ts';
import type { PutRequest, TxnRequest } from '../record/history/operation.ts';
import type { RecordedClient } from './recorded-client.ts';
import { sleep } from '../lib/wait.ts';

/** How a lease ends after some renewals. */
const endings = ['revoke', 'expire', 'detach'] as const;

const afterFailureMs = 200;
/** etcd removes expired leases twice a second. */
const expiryGraceMs = 1500;
const rereadMs = 1000;
const mostKeys = 3;
const mostRenewals = 4;

/**
 * Uses leases until `signal`, one after the other: grants one, attaches keys, changes their values, renews it,
 * and then revokes it, lets it expire, or detaches its keys. The seed decides which.
 */
export async function liveLeases(
  clients: readonly RecordedClient[],
  options: {
    /** Number of the client, which decides its keys and seed. */
    readonly index: number;
    readonly maxTtlSeconds: number;
    readonly prefix: string;
    readonly seed: number;
    readonly signal: AbortSignal;
  },
): Promise<void> {
  const { index, signal } = options;
  const random = seededRandom(options.seed + Math.imul(index + 1, 0x85ebca6b));
  const anyone = (): RecordedClient => {
    const client = clients[random.integer(clients.length)];
    if (client === undefined) throw new Error('a load needs at least one member');
    return client;
  };
  for (let life = 0; !signal.aborted; life += 1) {
    const ttlSeconds = 1 + random.integer(options.maxTtlSeconds);
    const outcome = await anyone().perform({ kind: 'lease-grant', ttlSeconds });
    if (outcome.status !== 'ok' || outcome.result.kind !== 'lease-grant') {
      await sleep(afterFailureMs, signal);
      continue;
    }
    const { lease, ttlSeconds: grantedSeconds } = outcome.result;
    const grantedMs = 1000 * grantedSeconds;
    const keys = Array.from(
      { length: 1 + random.integer(mostKeys) },
      (_, key) => `${options.prefix}lease/${index}.${key}`,
    );
    for (const key of keys) {
      await anyone().perform({ kind: 'put', key, value: `${key}#${life}.attached`, lease });
      const value = `${key}#${life}.changed`;
      const change = { kind: 'put', key, value, ignoreLease: true } as const;
      await anyone().perform(whileAttached(lease, change));
    }
    await renew(anyone, lease, grantedMs, random, signal);
    switch (endings[random.integer(endings.length)]) {
      case 'expire':
        await sleep(grantedMs + expiryGraceMs, signal);
        await awaitExpiry(anyone, keys, grantedMs, signal);
        break;
      case 'detach':
        for (const key of keys) {
          const keep = { kind: 'put', key, value: '', ignoreValue: true } as const;
          await anyone().perform(whileAttached(lease, keep));
        }
        await anyone().perform({ kind: 'lease-timetolive', lease });
        break;
      default:
    }
    // No lease may expire after the final read.
    await anyone().perform({ kind: 'lease-revoke', lease });
    await anyone().perform({ kind: 'lease-timetolive', lease });
  }
}

/** Reads the keys of a lapsed lease until they are gone, a read fails, or the checker calls the lease overdue. */
export async function awaitExpiry(
  anyone: () => RecordedClient,
  keys: readonly string[],
  grantedMs: number,
  signal: AbortSignal,
): Promise<void> {
  for (let leftMs = overdueAfterMs(grantedMs); ; leftMs -= rereadMs) {
    let areThere = true;
    for (const key of keys) {
      const read = await anyone().perform({ kind: 'range', key });
      areThere &&= read.status === 'ok' && read.result.kind === 'range' && read.result.count > 0;
    }
    if (!areThere || leftMs <= 0 || signal.aborted) return;
    await sleep(rereadMs, signal);
  }
}

/** A put that keeps the value or lease of its key, which fails without a key. */
function whileAttached(lease: string, put: PutRequest): TxnRequest {
  const { key } = put;
  const compare = [{ key, target: 'lease', is: '=', value: lease }] as const;
  return { kind: 'txn', compare, success: [put], failure: [{ kind: 'range', key }] };
}

async function renew(
  anyone: () => RecordedClient,
  lease: string,
  grantedMs: number,
  random: Random,
  signal: AbortSignal,
): Promise<void> {
  for (let left = random.integer(mostRenewals); left > 0 && !signal.aborted; left -= 1) {
    await sleep(grantedMs / 3, signal);
    await anyone().perform({ kind: 'lease-keepalive', lease });
    await anyone().perform({ kind: 'lease-timetolive', lease });
  }
}
