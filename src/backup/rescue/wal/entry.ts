import { crc32 } from 'node:zlib';
import { z } from 'zod';
import type { MemberChange } from '../evidence.ts';
import { bytesAt, decode, idsAt, type Message, messageAt, numberAt } from './protobuf.ts';

/** An entry of Raft's log. */
export interface Entry {
  readonly index: number;
  readonly term: number;
  readonly changesMembers: boolean;
  readonly data: Buffer;
}

/** Returns `undefined` for another message: no checksum covers the type of a record. */
export function entryOf(record: Buffer): Entry | undefined {
  const message = decode(record) ?? [];
  const [type, term, index] = [numberAt(message, 1), numberAt(message, 2), numberAt(message, 3)];
  if (!(type <= 1 && term > 0 && index > 0)) return undefined;
  return { index, term, changesMembers: type === 1, data: bytesAt(message, 4) };
}

/** Tells entries at the same index apart. That of an empty entry is its term. */
export const hashOf = ({ term, data }: Entry): number => continued(term, data);

/** The same for a write in a log and in a database. */
export const hashOfPut = (key: Buffer, value: Buffer): number =>
  continued(continued(key.length, key), value);

const continued = (hash: number, bytes: Buffer): number =>
  (bytes.length === 0 ? hash : crc32(bytes, hash >>> 0)) | 0;

/** What an entry asks for. Only etcd knows whether it happens: conditions, leases, permissions and alarms decide. */
export interface Request {
  /** Without a value, the key keeps the one that it has. */
  readonly puts: { readonly key: Buffer; readonly value?: Buffer }[];
  readonly deletes: { readonly key: Buffer; readonly end: Buffer }[];
  revokes?: true;
  compacts?: true;
  /** It writes a key of the v2 API, which no database has. */
  isV2?: true;
  /** The new version of the cluster. */
  version?: string;
  /** The id of a member that has started. */
  started?: string;
}

export function requestOf({ data, changesMembers }: Entry): Request {
  const request: Request = { puts: [], deletes: [] };
  const message = changesMembers ? [] : (decode(data) ?? []);
  if (bytesAt(message, 2).length > 0) return { ...request, ...requestOfV2(message) };
  for (const [field] of message)
    if (field >= 4 && field <= 6) addOperation(request, field - 2, messageAt(message, field));
    else if (field === 7) request.compacts = true;
    else if (field === 9) request.revokes = true;
    else if (field === 1300) request.version = bytesAt(messageAt(message, field), 1).toString();
    else if (field === 1301) request.started = idsAt(messageAt(message, field), 1).join();
  return request;
}

/** Up to 3.5, members also announce themselves and the version through the v2 API. */
function requestOfV2(message: Message): Partial<Request> {
  const [method, path = '', value = ''] = [2, 3, 4].map((at) => bytesAt(message, at).toString());
  if (method !== 'PUT' && method !== 'POST' && method !== 'DELETE') return {};
  if (path === '/0/version') return { version: value };
  const [, started] = /^\/0\/members\/(\w+)\/attributes$/.exec(path) ?? [];
  return started === undefined ? { isV2: true } : { started };
}

/** `kind` is the field of the operation within a transaction: 2 put, 3 delete, 4 transaction. */
function addOperation(request: Request, kind: number, operation: Message): void {
  const [key, second] = [bytesAt(operation, 1), bytesAt(operation, 2)];
  if (kind === 2) request.puts.push(numberAt(operation, 5) ? { key } : { key, value: second });
  if (kind === 3) request.deletes.push({ key, end: second });
  if (kind !== 4) return;
  for (const branch of operation.filter(([field]) => field === 2 || field === 3)) {
    const inner = messageAt([branch], branch[0]);
    for (const [field] of inner) addOperation(request, field, messageAt(inner, field));
  }
}

const changeKinds = ['add', 'remove', 'update', 'add-learner'] as const;
const contextSchema = z.object({
  peerURLs: z.array(z.string()).nullish(),
  isPromote: z.boolean().optional(),
});

export function memberChangeOf({ index, data }: Entry): MemberChange {
  const message = decode(data) ?? [];
  const kind = changeKinds[numberAt(message, 2)] ?? 'update';
  const context = contextSchema.parse(JSON.parse(bytesAt(message, 4).toString() || '{}'));
  return {
    index,
    kind: context.isPromote ? 'promote' : kind,
    id: idsAt(message, 3).join(),
    peerUrls: context.peerURLs ?? [],
    // What a client asks for has the id of its request.
    isForced: kind === 'remove' && numberAt(message, 1) === 0,
  };
}
