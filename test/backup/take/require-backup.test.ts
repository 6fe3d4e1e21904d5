import { writeFileSync } from 'node:fs';
import { fromBinary } from '@bufbuild/protobuf';
import { expect, test } from 'vitest';
import type { StoredKeyValue } from '../../../src/etcd/key-value.ts';
import { openSnapshot } from '../../../src/backup/snapshot/open-snapshot.ts';
import { liveKeys } from '../../../src/backup/snapshot/revisions.ts';
import { openSnapshotFile } from '../../../src/backup/snapshot/snapshot-file.ts';
import type { Manifest } from '../../../src/backup/take/manifest.ts';
import { requireBackup } from '../../../src/backup/take/require-backup.ts';
import type { IdentifiedMember } from '../../../src/cluster/external/identify-members.ts';
import { RangeRequestSchema, RangeResponseSchema } from '../../../src/etcd/proto/etcd_pb.js';
import { answer, type FakeAnswer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';
import { goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

const hourMs = 3_600_000;

/** How a member answers a range, given the keys of the backup. */
type Member = (saved: readonly StoredKeyValue[], request: Uint8Array) => FakeAnswer;

const denied: Member = () => ({ code: 7, details: 'etcdserver: permission denied' });

/** Requires a backup of a cluster at `revision`, where the newest one has this manifest. */
async function required(
  over: Partial<Manifest>,
  ageMs = hourMs,
  revision = 1e6,
  answers = [denied],
): Promise<void> {
  using folder = temporaryFolder();
  const path = written(folder.path, goldenSnapshot(), 'etcd-1-r1.db');
  const { sizeBytes, sha256, keys, members, version, ...summary } = await openSnapshot(path);
  const takenAt = new Date(Date.now() - ageMs).toISOString();
  const manifest: Manifest = {
    format: 1,
    drillVersion: '1.0.0',
    file: 'etcd-1-r1.db',
    takenAt,
    verifiedAt: takenAt,
    sizeBytes,
    sha256,
    revision: summary.revision,
    acknowledgedRevision: summary.revision,
    keys,
    clusterId: 'c1',
    member: { id: members[0]?.id ?? '', name: 'm1' },
    members: members.map(({ name, peerUrls }) => ({ name, peerUrls: [...peerUrls] })),
    etcdVersion: '3.7.3',
    storageVersion: version,
    ...over,
  };
  writeFileSync(`${path}.json`, JSON.stringify(manifest));
  using file = openSnapshotFile(path);
  const saved = Array.from(liveKeys(file), (kv) => ({
    ...kv,
    key: Buffer.from(kv.key),
    value: Buffer.from(kv.value),
  }));
  await using started = new AsyncDisposableStack();
  const running: IdentifiedMember[] = [];
  for (const answerTo of answers) {
    const { address } = started.use(await startFakeEtcd((_, request) => answerTo(saved, request)));
    const target = { member: 'm', address };
    const status = { clusterId: 'c1', revision, version: manifest.etcdVersion };
    running.push({ status, target } as IdentifiedMember);
  }
  await requireBackup(running, 'staging.yaml', folder.path, 'add `--without-backup`');
}

test('accepts an intact backup of the last day', () => required({}));

test('accepts stale members before 3.7', () =>
  required({ staleMembers: 3, etcdVersion: '3.6.16' }));

test.for([
  ['that is too old', {}, 25 * hourMs, 'is 25 h old'],
  ['from a clock of the future', {}, -9000 * hourMs, 'There is no complete backup'],
  ['of another cluster', { clusterId: 'c2' }, hourMs, 'There is no complete backup'],
  ['that lacks keys', { lostKeys: 2 }, hourMs, 'The newest backup lacks 2 keys'],
  ['with stale members', { staleMembers: 3 }, hourMs, 'has members that the cluster did not list'],
  ['of a survivor', { survivor: true }, hourMs, 'There is no complete backup'],
] as const)('refuses a backup %s', async ([, over, ageMs, message]) => {
  await expect(required(over, ageMs)).rejects.toThrow(message);
});

test('refuses a backup from before the cluster began anew with the same id', async () => {
  await expect(required({}, hourMs, 2)).rejects.toThrow('but the cluster is at 2: it began anew');
});

/** A member whose keys are those of the backup after `change`. */
const having =
  (
    change: (kv: StoredKeyValue) => Partial<StoredKeyValue> | undefined,
    isCompacted = false,
    at = 1e6,
  ): Member =>
  (saved, request) => {
    const { key, rangeEnd, revision } = fromBinary(RangeRequestSchema, request);
    if (isCompacted && revision > 0n)
      return { code: 11, details: 'etcdserver: mvcc: required revision has been compacted' };
    const kvs = saved
      .flatMap((kv) => (change(kv) ? { ...kv, ...change(kv) } : []))
      .filter((kv) => rangeEnd.length > 0 || kv.key.equals(key))
      .map((kv) => ({
        ...kv,
        createRevision: BigInt(kv.createRevision),
        modRevision: BigInt(kv.modRevision),
        version: BigInt(kv.version),
      }));
    return answer(RangeResponseSchema, { header: { revision: BigInt(at) }, kvs });
  };

/** A member at revision 1, which reaches `current` for a linearizable read. */
const behind =
  (current: number): Member =>
  (_, request) => {
    const { revision, serializable } = fromBinary(RangeRequestSchema, request);
    const at = BigInt(serializable ? 1 : current);
    return revision > at
      ? { code: 11, details: 'etcdserver: mvcc: required revision is a future revision' }
      : answer(RangeResponseSchema, { header: { revision: at } });
  };

const other = Buffer.from('other');
const [same, otherKeys] = [having(() => ({})), having(() => ({ key: other }))];

test.for<[string, Member[]]>([
  ['other keys', [otherKeys, denied]],
  ['other keys, and is compacted', [having(() => ({ key: other }), true)]],
  ['other values', [having(() => ({ value: other }))]],
  ['other values, and is compacted', [having(() => ({ value: other }), true)]],
  ['no keys', [having(() => undefined)]],
  ['not even arrived', [behind(1)]],
])('refuses a backup if at its revision the cluster had %s', async ([, members]) => {
  await expect(required({}, hourMs, 1e6, members)).rejects.toThrow('other data than the cluster');
});

test.for<[string, Member[]]>([
  ['has not changed', [same]],
  ['is compacted', [having(() => ({}), true)]],
  ['has rewritten all keys', [having(() => ({ value: other, modRevision: 900 }), true)]],
  ['has deleted all keys', [having(() => undefined, true)]],
  [
    'has replaced all keys',
    [having(() => ({ key: other, createRevision: 900, modRevision: 900 }), true)],
  ],
  ['has a member that catches up', [behind(1e6)]],
  ['has one member with wrong data', [otherKeys, same]],
  ['has a member that lags', [having(() => ({ value: other }), true, 1)]],
])('accepts a backup of a cluster that %s', ([, members]) => required({}, hourMs, 1e6, members));
