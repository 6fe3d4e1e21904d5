import { fromBinary } from '@bufbuild/protobuf';
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire';
import { z } from 'zod';
import { messageOf } from '../../lib/errors.ts';
import { type Alarm, alarmOf } from '../../etcd/admin-answers.ts';
import { AlarmMemberSchema } from '../../etcd/proto/etcd_pb.js';
import { provisionalVersion } from '../../etcd/releases/releases.ts';
import type { Rehearsal } from '../../record/rehearsal.ts';
import { readBuckets } from './bolt/buckets.ts';
import { walk } from './bolt/walk.ts';
import type { BoltItem } from './bolt/node.ts';
import { damaged } from './damaged.ts';
import { bigVarint } from '../../etcd/key-value.ts';
import type { SnapshotFile } from './snapshot-file.ts';

/** What a snapshot has besides the keyspace. It lacks the id of the cluster. */
export function readClusterState({ database }: SnapshotFile) {
  const buckets = readBuckets(database);
  const items = (bucket: string): Iterable<BoltItem> => {
    const root = buckets.get(bucket);
    return root === undefined ? [] : walk(database, root, 'ascending');
  };
  const entries = (bucket: string): [string, Buffer][] =>
    Array.from(items(bucket), ({ key, value }) => [key.toString(), value]);
  if (!buckets.has('meta')) throw damaged(database.path, 'it has no bucket `meta`');
  const meta = new Map(entries('meta'));
  const cluster = new Map(entries('cluster'));
  const clusterVersion = versionIn(database.path, 'cluster', cluster.get('clusterVersion'));
  // A restore reads them to delete them.
  for (const [id] of [...entries('members'), ...entries('members_removed')])
    if (!/^[\da-f]{1,16}$/i.test(id))
      throw damaged(database.path, `${JSON.stringify(id)} is not the id of a member`);
  const downgradeTo = downgradeIn(database.path, cluster.get('downgrade'));
  const auth = new Map(entries('auth'));
  for (const [name, value] of [...meta, ...auth])
    if (formats.get(name)?.test(value.toString('hex')) === false)
      throw damaged(database.path, `its \`${name}\` is unreadable`);
  // A restored cluster finishes a scheduled compaction.
  const compactions = ['finishedCompactRev', 'scheduledCompactRev'].map((name) =>
    integer(meta, name),
  );
  const count = (bucket: string, what: string, fields: Fields): number =>
    countReadable(items(bucket), fields, `one of its ${what}`, database.path);
  const users = count('authUsers', 'users', [bytes, bytes, bytes, [Varint]]);
  const authEnabled = auth.get('authEnabled')?.[0] === 1;
  if (authEnabled && !entries('authUsers').some(isRoot))
    throw damaged(database.path, 'authentication is on, but no user `root` has the role `root`');
  return {
    version: versionIn(database.path, 'storage', meta.get('storageVersion')),
    clusterVersion: clusterVersion === provisionalVersion ? '' : clusterVersion,
    ...(downgradeTo !== undefined && { downgradeTo }),
    consistentIndex: integer(meta, 'consistent_index'),
    term: integer(meta, 'term'),
    compactRevision: Math.max(...compactions),
    members: entries('members').map(([id, value]) => memberOf(database.path, id, value)),
    alarms: Array.from(items('alarm'), ({ key }) => alarmIn(database.path, key)),
    leases: count('lease', 'leases', [Varint, Varint, Varint]),
    authEnabled,
    users,
    roles: count('authRoles', 'roles', [bytes, [Varint, bytes, bytes]]),
  };
}

/** etcd keeps this user and its role, the third field of the record, while authentication is on. */
const isRoot = ([name, record]: [string, Buffer]): boolean =>
  name === 'root' && record.includes('\x1a\x04root');

/** Whether authentication is on, and the revision that every change of users and roles raises. */
export function readAuth({ database }: SnapshotFile): { enabled: boolean; revision: number } {
  const root = readBuckets(database).get('auth');
  const items = root === undefined ? [] : walk(database, root, 'ascending');
  const auth = new Map(Array.from(items, ({ key, value }) => [key.toString(), value]));
  return { enabled: auth.get('authEnabled')?.[0] === 1, revision: integer(auth, 'authRevision') };
}

/** Not in the summary, which reports contain. */
export function readUserNames({ database }: SnapshotFile): string[] {
  const root = readBuckets(database).get('authUsers');
  if (root === undefined) return [];
  return Array.from(walk(database, root, 'ascending'), ({ key }) => key.toString());
}

/** etcd takes the id from the first field of each record, not from its key. */
export function readLeaseIds({ database }: SnapshotFile): Set<bigint> {
  const root = readBuckets(database).get('lease');
  if (root === undefined) return new Set();
  const idIn = (record: Buffer): bigint =>
    bigVarint(record.subarray(1, record.findIndex((byte, at) => at > 0 && byte < 0x80) + 1));
  return new Set(walk(database, root, 'ascending').map(({ value }) => idIn(value)));
}

const revisionInHex = /^[0-7].{15}5f[0-7].{15}$/;
/** etcd panics on other values. */
const formats = new Map([
  ['finishedCompactRev', revisionInHex],
  ['scheduledCompactRev', revisionInHex],
  ['consistent_index', /^.{16}/],
  ['term', /^.{16}/],
  ['authRevision', /^.{16}/],
]);

const { Varint, LengthDelimited: bytes } = WireType;

/** The fields of a protobuf message, from number 1 on. */
type Fields = readonly (WireType | Fields)[];

/** Counts without an array, because there can be a million leases. etcd panics on a record that it cannot read. */
function countReadable(
  items: Iterable<BoltItem>,
  fields: Fields,
  what: string,
  path: string,
): number {
  let length = 0;
  for (const { value } of items) {
    try {
      readFields(value, fields);
    } catch (error) {
      throw damaged(path, `${what} is unreadable (${messageOf(error)})`);
    }
    length += 1;
  }
  return length;
}

function readFields(message: Uint8Array, fields: Fields): void {
  for (const reader = new BinaryReader(message); reader.pos < reader.len;) {
    const [number, type] = reader.tag();
    const field = fields[number - 1] ?? type;
    if (type !== (typeof field === 'number' ? field : bytes))
      throw new Error(`field ${number} has the wire type ${type}`);
    if (typeof field === 'number') reader.skip(type);
    else readFields(reader.bytes(), field);
  }
}

/** Empty if there is none. etcd stores no patch number, and panics on a higher version than its own. */
function versionIn(path: string, kind: string, value: Buffer | undefined): string {
  const version = value?.toString();
  if (version === undefined || /^[34]\.\d+\.0(?:-[\w.]+)?$/.test(version)) return version ?? '';
  throw damaged(path, `its ${kind} version is ${JSON.stringify(version)}`);
}

const downgradeSchema = z.object({
  'target-version': z.string().default(''),
  enabled: z.boolean().default(false),
});

/** The version to which a downgrade is enabled. etcd panics on a record that it cannot read. Exported for its test. */
export function downgradeIn(path: string, value: Buffer | undefined): string | undefined {
  if (value === undefined) return undefined;
  try {
    const { enabled, 'target-version': to } = downgradeSchema.parse(JSON.parse(value.toString()));
    if (enabled && !/^\d+\.\d+\.\d+$/.test(to)) throw new Error(`it is to ${JSON.stringify(to)}`);
    return enabled ? to : undefined;
  } catch (error) {
    throw damaged(path, `its downgrade is unreadable (${messageOf(error)})`);
  }
}

/** Eight bytes, big-endian; of a revision that is its main part. */
function integer(bucket: ReadonlyMap<string, Buffer>, name: string): number {
  const value = bucket.get(name);
  return value === undefined || value.length < 8 ? 0 : Number(value.readBigUInt64BE(0));
}

/** etcd omits empty lists. */
const memberSchema = z.object({
  name: z.string().default(''),
  peerURLs: z.array(z.string()).nullish(),
  clientURLs: z.array(z.string()).nullish(),
  isLearner: z.boolean().default(false),
});

function memberOf(
  path: string,
  id: string,
  value: Buffer,
): Rehearsal['snapshot']['members'][number] {
  try {
    const { name, peerURLs, clientURLs, isLearner } = memberSchema.parse(
      JSON.parse(value.toString()),
    );
    return { id, name, peerUrls: peerURLs ?? [], clientUrls: clientURLs ?? [], isLearner };
  } catch (error) {
    throw damaged(path, `its member ${id} is unreadable (${messageOf(error)})`);
  }
}

function alarmIn(path: string, key: Buffer): Alarm {
  try {
    return alarmOf(fromBinary(AlarmMemberSchema, key));
  } catch (error) {
    throw damaged(path, `one of its alarms is unreadable (${messageOf(error)})`);
  }
}
