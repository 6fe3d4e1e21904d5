import { crc32c } from './crc32c.ts';
import { bytesAt, decode, encode, numberAt, numbered } from './protobuf.ts';

export const recordTypes = { metadata: 1, entry: 2, state: 3, crc: 4, snapshot: 5 } as const;

/** A record whose checksum holds, or a place where none does. `data` is a view of the file. */
export type LogRecord =
  | { readonly offset: number; readonly type: number; readonly data: Buffer }
  | { readonly offset: number; readonly type: 'damage' };

/** One checksum runs through all records of all files. It is unknown at first, and after damage. */
export interface Checksum {
  value?: number | undefined;
}

/**
 * Reads one file of a write-ahead log: frames of an 8-byte length, a record, and padding to 8 bytes. After damage it
 * goes on with the next record that it can verify. A write that a crash tore apart ends the last file, and is no damage.
 */
export function* recordsIn(
  file: Buffer,
  checksum: Checksum,
  isLast: boolean,
): Generator<LogRecord, void> {
  const written = writtenBytes(file);
  let isLost = false;
  for (let offset = 0; offset < written;) {
    const frame = frameAt(file, offset);
    if (frame && holds(frame, checksum.value, offset)) {
      isLost = false;
      yield { offset, type: frame.type, data: frame.data };
    } else if (!isLost) {
      if (isLast && offset > 0 && isTorn(file, offset, written)) return;
      isLost = true;
      yield { offset, type: 'damage' };
    }
    checksum.value = frame?.crc;
    offset = frame?.end ?? offset + wordBytes;
  }
  if (written === 0 || (isLast && lacksEnd(file, written)))
    yield { offset: written, type: 'damage' };
}

/** The frame of a record. Advances the checksum. */
export function framed(type: number, data: Uint8Array, checksum: Checksum): Buffer {
  checksum.value = crc32c(data, checksum.value);
  const record = encode(numbered(type, checksum.value, data));
  const padding = paddingOf(record.length);
  const frame = Buffer.alloc(wordBytes + record.length + padding);
  frame.writeUInt32LE(record.length);
  frame.writeUInt8(padding && padded | padding, wordBytes - 1);
  frame.set(record, wordBytes);
  return frame;
}

const wordBytes = 8;
const padded = 0x80;
const sectorBytes = 512;
/** etcd fills each file with this many zeros before it uses it. */
const preallocatedBytes = 64_000_000;
const zeros = Buffer.alloc(1 << 16);

const paddingOf = (length: number): number => -length & (wordBytes - 1);
const isZero = (bytes: Buffer): boolean => bytes.equals(zeros.subarray(0, bytes.length));

function writtenBytes(file: Buffer): number {
  let end = file.length;
  while (end > zeros.length && isZero(file.subarray(end - zeros.length, end))) end -= zeros.length;
  while (end > 0 && file[end - 1] === 0) end -= 1;
  return end;
}

interface Frame {
  readonly type: number;
  readonly crc: number;
  readonly data: Buffer;
  readonly end: number;
}

/** Only if the length of the frame is that of the record in it. */
function frameAt(file: Buffer, offset: number): Frame | undefined {
  const start = offset + wordBytes;
  if (start > file.length) return undefined;
  const length = file.readUInt32LE(offset);
  const padding = paddingOf(length);
  if (length === 0 || start + length > file.length) return undefined;
  if (file.readUInt32BE(offset + 4) !== (padding && padded | padding)) return undefined;
  const record = decode(file.subarray(start, start + length));
  if (record?.[0]?.[0] !== 1 || record.length > 3) return undefined;
  const [type, crc] = [numberAt(record, 1), numberAt(record, 2)];
  return { type, crc, data: bytesAt(record, 3), end: start + length + padding };
}

/** Each file begins with the checksum of those before it, which etcd may have removed. */
function holds({ type, crc, data }: Frame, before: number | undefined, offset: number): boolean {
  if (type === recordTypes.crc) return offset === 0 && crc === (before ?? crc);
  return before !== undefined && crc === crc32c(data, before);
}

/**
 * Whether more must have followed a last file that ends with a record: it is full, or was cut at a block, as by a file
 * system or a broken copy. etcd's repair cuts it at any record.
 */
const lacksEnd = ({ length }: Buffer, written: number): boolean =>
  written > length - wordBytes && (length >= preallocatedBytes || length % sectorBytes === 0);

/** Whether the frame is the last one, and a sector of it never reached the disk. A flipped bit leaves no such sector. */
function isTorn(file: Buffer, offset: number, written: number): boolean {
  // The file was cut short, unless its last record outgrew it.
  if (written > file.length - wordBytes)
    return file.length >= preallocatedBytes && isCutOff(file, offset);
  const frame = frameAt(file, offset);
  if (frame === undefined) return written <= offset + 2 * wordBytes;
  if (written > frame.end) return false;
  for (let at = offset + wordBytes; at < frame.end;) {
    const next = Math.min(frame.end, at - (at % sectorBytes) + sectorBytes);
    if (isZero(file.subarray(at, next))) return true;
    at = next;
  }
  return false;
}

/** Whether no frame begins after this one, as one would if only its length were damaged. */
function isCutOff(file: Buffer, offset: number): boolean {
  for (let at = offset; at < file.length; at += wordBytes) if (frameAt(file, at)) return false;
  return offset + wordBytes > file.length || offset + file.readUInt32LE(offset) > file.length;
}
