import { DrillError } from '../lib/errors.ts';
import { type EtcdTarget, openClient } from '../etcd/client.ts';
import { EtcdError } from '../etcd/error.ts';
import { KV } from '../etcd/proto/etcd_pb.js';
import { endOf } from '../etcd/read-keys.ts';
import { rpc } from '../etcd/rpc.ts';
import type { Seen } from './seen.ts';
import type { Prefix } from './state.ts';

/** Kubernetes has one for each kind of object. */
const mostPrefixes = 200;
export const sampled = 10;
const answersWithinMs = 5000;

/** `/registry/events/`, `/users/`, `app/`, or the part of a name before its first digit. `/registry/` would hide its kinds. */
const prefixPattern = /^(\/[^/]+\/[^/]+\/|(?!\/registry\/)\/?[^/]+\/|[^\d/]+)/;

/** States are sent to others, and a part of a path that only a few keys share may be a token or a name. */
const manyKeys = 50;
/** These tell which Kubernetes uses the cluster, and name nothing of its owner. */
const wellKnown =
  /^(\/(registry|kubernetes\.io)\/([^/]+\.k8s\.io|masterleases|events|leases|pods)\/|\/bootstrap\/)$/;

/**
 * Estimates how much the keys below each prefix take, from their number and the size of the first few. Reads no old
 * revisions. Unseen if the user may not read, or the member does not answer in time. Throws if the member
 * goes away, because its state that was read before no longer holds.
 */
export async function readPrefixes(target: EtcdTarget): Promise<Seen<Prefix[]>> {
  await using client = openClient(target);
  const range = (key: Uint8Array, rangeEnd: Uint8Array, options: object) =>
    rpc(
      client,
      KV.method.range,
      { key, rangeEnd, serializable: true, ...options },
      answersWithinMs,
    );
  const found: Prefix[] = [];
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
        prefix: prefix.toString(),
        keys,
        bytes: (keys * bytes) / Math.max(1, kvs.length),
      });
      from = endOf(prefix);
      if (from.equals(Buffer.of(0))) break;
    }
  } catch (error) {
    if (!(error instanceof EtcdError)) throw error;
    if (error.kind !== 'lost') return { unseen: error.details };
    throw new DrillError(
      `${target.member} closed the connection while drill read keys (${error.details}), and may have exited. Read its log. If it says \`range failed to find revision pair\`, a compaction has lost a key, and each read of it ends a member (https://github.com/etcd-io/etcd/issues/22376). Otherwise try again.`,
      undefined,
      error,
    );
  }
  const byFirstPart = merged(found, (prefix) => /^\/[^/]+\//.exec(prefix)?.[0] ?? '');
  return { value: merged(byFirstPart, () => '').toSorted((a, b) => b.bytes - a.bytes) };
}

/** Counts each prefix that must not be named under a shorter one. */
function merged(all: readonly Prefix[], shorten: (prefix: string) => string): Prefix[] {
  const groups = Map.groupBy(all, ({ prefix, keys }) =>
    keys >= manyKeys || wellKnown.test(prefix) ? prefix : shorten(prefix),
  );
  return [...groups].map(([prefix, parts]) => ({
    prefix,
    keys: parts.reduce((sum, { keys }) => sum + keys, 0),
    bytes: parts.reduce((sum, { bytes }) => sum + bytes, 0),
  }));
}
