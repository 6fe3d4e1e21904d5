import type { EtcdClient } from '../etcd/client.ts';
import { seededRandom } from '../lib/random.ts';
import { sleep } from '../lib/wait.ts';
import { loadStockClient, stockOptions } from './application.ts';
import { recordWrites } from './record-writes.ts';
import { recordedClient, type RecordedClientOptions } from './recorded-client.ts';

const ttlSeconds = 5;
const longestHoldMs = 200;
const longestPauseMs = 4000;

/**
 * Competes for a lock with the other clients until `signal`: takes it with the stock client, writes on the
 * condition that it still has it, and releases it. That two clients never have it at once follows from the order
 * of the writes, which the history has. The requests are those of the client's own `Lock`, but that one always
 * writes the same value, and a history needs unique ones.
 */
export async function useLock(
  clients: readonly EtcdClient[],
  options: RecordedClientOptions & {
    readonly index: number;
    readonly prefix: string;
    readonly seed: number;
    readonly deadlineMs: number;
    readonly signal: AbortSignal;
  },
): Promise<void> {
  const { index, prefix, seed, deadlineMs, signal } = options;
  const random = seededRandom(seed + Math.imul(index + 1, 0x27d4eb2f));
  const anyone = (): EtcdClient => {
    const client = clients[random.integer(clients.length)];
    if (client === undefined) throw new Error('a load needs at least one member');
    return client;
  };
  const { Etcd3 } = await loadStockClient();
  for (let turn = 0; !signal.aborted; turn += 1) {
    await sleep(random.integer(longestPauseMs), signal);
    if (signal.aborted) return;
    const { target } = anyone();
    const stock = stockOptions([target]);
    const client = new Etcd3({
      ...stock,
      defaultCallOptions: () => ({ deadline: Date.now() + deadlineMs }),
      grpcOptions: {
        ...stock.grpcOptions,
        interceptors: [await recordWrites(target.member, options)],
        // Otherwise the application of the run would share the connection.
        'grpc.use_local_subchannel_pool': 1,
      },
    });
    const keys = client.namespace(prefix);
    const lease = keys.lease(ttlSeconds);
    try {
      const id = await lease.grant();
      const take = keys.put('lock').value(`lock${index}.${turn}`).lease(id);
      const { succeeded } = await keys.if('lock', 'Create', '==', 0).then(take).commit();
      if (succeeded) {
        await sleep(random.integer(longestHoldMs), signal);
        const write = keys.put('locked').value(`locked${index}.${turn}`);
        await keys.if('lock', 'Lease', '==', id).then(write).commit();
      }
      await lease.revoke();
    } catch {
      lease.release(); // stops the keep-alives
      const id = await lease.grant().catch(() => undefined);
      // No lease may expire after the final read.
      if (id !== undefined)
        await recordedClient(anyone(), options).perform({ kind: 'lease-revoke', lease: id });
    } finally {
      client.close();
    }
  }
}
