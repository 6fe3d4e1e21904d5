import type { Position } from '../evidence.ts';
import { crc32c } from './crc32c.ts';
import { bytesAt, decode, encode, idsAt, messageAt, numberAt, numbered } from './protobuf.ts';

/** What a `*.snap` file says about Raft. */
export interface RaftSnapshot extends Position {
  readonly voters: readonly string[];
}

/** Returns `undefined` for a damaged file. */
export function decodeSnapFile(content: Buffer): RaftSnapshot | undefined {
  const file = decode(content) ?? [];
  if (file.length === 0 || crc32c(bytesAt(file, 2)) !== numberAt(file, 1)) return undefined;
  const metadata = messageAt(messageAt(file, 2), 2);
  const voters = idsAt(messageAt(metadata, 1), 1);
  return { index: numberAt(metadata, 2), term: numberAt(metadata, 3), voters };
}

/** `store` is the store of the v2 API, as JSON. */
export function encodeSnapFile({ index, term, voters }: RaftSnapshot, store: string): Uint8Array {
  const metadata = encode(numbered(encodeVoters(voters), index, term));
  const snapshot = encode(numbered(Buffer.from(store), metadata));
  return encode(numbered(crc32c(snapshot), snapshot));
}

export const encodeVoters = (voters: readonly string[]): Uint8Array =>
  encode(voters.map((id) => [1, BigInt(`0x${id}`)]));
