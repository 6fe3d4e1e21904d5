import { DrillError } from '../../lib/errors.ts';
import { type EtcdTarget, openClient } from '../client.ts';
import { EtcdError } from '../error.ts';
import { KV } from '../proto/etcd_pb.js';
import { endOf } from '../read-keys.ts';
import { rpc } from '../rpc.ts';
import type { ClusterState } from './state.ts';

/** Kubernetes has one for each kind of object. */
const mostPrefixes = 200;
export const sampled = 10;
const answersWithinMs = 5000;

/** `/registry/events/`, `/users/`, `app/`, or the part of a name before its first digit. `/registry/` would hide its kinds. */
const prefixPattern = /^(\/[^/]+\/[^/]+\/|(?!\/registry\/)\/?[^/]+\/|[^\d/]+)/;

/** States are sent to others, so a key without a prefix shows only its first letters. */
const beginningOf = (key: Buffer): Buffer =>
  key.subarray(0, Math.min(4, Math.ceil(key.length / 2)));

/**
 * Estimates how much the keys below each prefix take, from their number and the size of the first few. Reads no old
 * revisions. Undefined if the user may not read, or the member does not answer in time. Throws if the member
 * goes away, because its state that was read before no longer holds.
 */
export async function readPrefixes(target: EtcdTarget): Promise<ClusterState['prefixes']> {
  await using client = openClient(target);
  const range = (key: Uint8Array, rangeEnd: Uint8Array, options: object) =>
    rpc(
      client,
      KV.method.range,
      { key, rangeEnd, serializable: true, ...options },
      answersWithinMs,
    );
  const found: { prefix: string; keys: number; bytes: number }[] = [];
  let from: Buffer = Buffer.of(0);
  try {
    for (;;) {
      const [next] = (await range(from, Buffer.of(0), { limit: 1n, keysOnly: true })).kvs;
      if (next === undefined) break;
      const name = Buffer.from(next.key).toString('latin1');
      // What follows the first prefixes counts together.
      const isRest = found.length === mostPrefixes;
      const known = isRest ? '' : (prefixPattern.exec(name)?.[0] ?? name);
      const prefix = Buffer.from(known, 'latin1');
      // Earlier keys are counted already: `app/x` also begins with `app`.
      const { kvs, count } = await range(next.key, endOf(prefix), {
        limit: BigInt(sampled),
      });
      const bytes = kvs.reduce((sum, { key, value }) => sum + key.length + value.length, 0);
      const keys = Number(count);
      found.push({
        prefix: (known === name && !name.endsWith('/') ? beginningOf(prefix) : prefix).toString(),
        keys,
        bytes: (keys * bytes) / Math.max(1, kvs.length),
      });
      from = endOf(prefix);
      if (from.equals(Buffer.of(0))) break;
    }
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
    if (error.kind !== 'lost') return undefined; // only advice depends on it
    throw new DrillError(
      `${target.member} closed the connection while drill read keys (${error.details}), and may have exited. Read its log. If it says \`range failed to find revision pair\`, a compaction has lost a key, and each read of it ends a member (https://github.com/etcd-io/etcd/issues/22376). Otherwise try again.`,
      undefined,
      error,
    );
  }
  return found.toSorted((a, b) => b.bytes - a.bytes);
}
