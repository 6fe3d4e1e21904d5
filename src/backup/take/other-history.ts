import type { MessageInitShape } from '@bufbuild/protobuf';
import type { SnapshotSource } from '../packed/snapshot-source.ts';
import { unpack } from '../packed/unpack.ts';
import { type EtcdClient, type EtcdTarget, openClient } from '../../etcd/client.ts';
import { EtcdError, isCompacted, isFutureRevision } from '../../etcd/error.ts';
import { KV, type RangeRequestSchema } from '../../etcd/proto/etcd_pb.js';
import { rpc } from '../../etcd/rpc.ts';
import { DrillError } from '../../lib/errors.ts';
import { isSameRecord, storedOf } from '../compare/key-record.ts';
import type { StoredKeyValue } from '../../etcd/key-value.ts';
import { liveKeys, revisions } from '../snapshot/revisions.ts';
import { openSnapshotFile, type SnapshotFile } from '../snapshot/snapshot-file.ts';
import type { Taken } from './manifest.ts';
import { writeIn } from './same-origin.ts';

/** Of the backup, with values, and of the cluster, without. */
const compared = { saved: 10, running: 200 };
const deadlineMs = 5000;
const zero = Buffer.of(0);

/**
 * Whether running members show that their cluster had other data at the revision of a backup. What was compacted,
 * written later or cannot be read shows nothing, and neither does one member that differs from the others.
 */
export async function hasOtherHistory(
  { path, manifest }: Taken,
  targets: readonly EtcdTarget[],
): Promise<boolean> {
  let isOther = false;
  let source: SnapshotSource | undefined;
  await using copies = new AsyncDisposableStack();
  for (const target of targets) {
    await using client = openClient(target);
    try {
      source ??= copies.use(await unpack(path));
      using file = openSnapshotFile(source);
      const differs = await differsFrom(file, manifest.revision, client);
      if (differs === false) return false;
      isOther ||= differs === true;
    } catch (error) {
      if (!(error instanceof EtcdError || error instanceof DrillError)) throw error;
      // The read may have ended the member, as one of a lost key does. It would end the next one, too.
      if (error instanceof EtcdError && error.kind === 'lost')
        throw new DrillError(
          `${target.member} closed the connection while drill compared its keys with ${path} (${error.details}), and may have exited. Read its log before you try again.`,
          undefined,
          error,
        );
      if (isFutureRevision(error)) isOther ||= await endsBefore(manifest.revision, client);
    }
  }
  return isOther;
}

/**
 * Whether a cluster contradicted the last writes of a snapshot at its revision, or lacked its newest key. One that only
 * lost older keys does neither. Throws `EtcdError`.
 */
export async function hadOtherWrites(
  { revision, ...source }: SnapshotSource & { readonly revision: number },
  client: EtcdClient,
): Promise<boolean> {
  const liveKeyOf = async ({ key }: StoredKeyValue, at = revision) => {
    const request = { key, revision: BigInt(at) };
    const { kvs } = await rpc(client, KV.method.range, request, deadlineMs);
    return kvs.map(storedOf)[0];
  };
  using file = openSnapshotFile(source);
  const last = revisions(file).filter(({ isNewest }) => isNewest);
  for (const { kv, isTombstone, revision: writtenAt } of last.take(compared.saved)) {
    // A key cannot be deleted in a cluster that did not have it, unless the same transaction wrote it.
    const isLacking = () => liveKeyOf(kv, writtenAt - 1).then((live) => !live, ifCompacted);
    if (isTombstone && (await isLacking()) && !wasPutAt(file, kv.key, writtenAt)) return true;
    const live = await liveKeyOf(kv);
    if (live !== undefined && (isTombstone || !isSameRecord(live, kv))) return true;
  }
  const [newest] = liveKeys(file);
  return newest !== undefined && !isSameRecord(await liveKeyOf(newest), newest);
}

const wasPutAt = (file: SnapshotFile, key: Buffer, at: number): boolean =>
  revisions(file).find(
    ({ revision, isTombstone, kv }) =>
      revision < at || (revision === at && !isTombstone && kv.key.equals(key)),
  )?.revision === at;

function ifCompacted(error: unknown): undefined {
  if (!isCompacted(error)) throw error;
}

/** The read is linearizable, so a member that only lags catches up first. */
const endsBefore = (revision: number, client: EtcdClient): Promise<boolean> =>
  rpc(client, KV.method.range, { key: zero, keysOnly: true }, deadlineMs).then(
    ({ header }) => Number(header?.revision ?? revision) < revision,
    () => false,
  );

/** Undefined if the member has not reached the revision. */
async function differsFrom(
  file: SnapshotFile,
  revision: number,
  client: EtcdClient,
): Promise<boolean | undefined> {
  const range = (request: MessageInitShape<typeof RangeRequestSchema>) =>
    rpc(client, KV.method.range, { ...request, serializable: true }, deadlineMs);
  const first = { key: zero, rangeEnd: zero, limit: BigInt(compared.running), keysOnly: true };
  const then = await range({ ...first, revision: BigInt(revision) }).catch(ifCompacted);
  const { header, kvs } = then ?? (await range(first));
  if (Number(header?.revision ?? 0) < revision) return undefined;
  // A key that was last written before the backup is in it, whatever was compacted.
  if (kvs.map(storedOf).some((kv) => kv.modRevision <= revision && !writeIn(file, kv))) return true;
  for (const saved of liveKeys(file).take(compared.saved)) {
    const answer = await range({ key: saved.key, revision: BigInt(then ? revision : 0) });
    const [found] = answer.kvs.map(storedOf);
    const differs = found
      ? found.modRevision <= revision && !isSameRecord(found, saved)
      : then !== undefined;
    if (differs) return true;
  }
  return false;
}
