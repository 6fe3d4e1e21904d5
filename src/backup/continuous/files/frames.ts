import { fstatSync, readSync } from 'node:fs';
import { crc32 } from 'node:zlib';

/** The length of the content, a checksum of that length, a checksum of the content, and the content. */
export function frameOf(content: Uint8Array): Buffer {
  const head = Buffer.alloc(headBytes);
  head.writeUInt32BE(content.length, 0);
  head.writeUInt32BE(crc32(head.subarray(0, 4)), 4);
  head.writeUInt32BE(crc32(content), 8);
  return Buffer.concat([head, content]);
}

/** `content` is absent where a checksum fails. */
export interface Frame {
  readonly offset: number;
  readonly content?: Buffer;
}

/** Reads the frames of an open file, up to the first damaged one. A write that a crash tore apart only ends the file. */
export function* framesIn(file: number): Generator<Frame, void> {
  const { size } = fstatSync(file);
  const read = (from: number, to: number): Buffer => {
    const bytes = Buffer.alloc(to - from);
    return bytes.subarray(0, readSync(file, bytes, 0, bytes.length, from));
  };
  for (let offset = 0; offset + headBytes <= size;) {
    const head = read(offset, offset + headBytes);
    const hasLength = crc32(head.subarray(0, 4)) === head.readUInt32BE(4);
    const end = offset + headBytes + (hasLength ? head.readUInt32BE(0) : 0);
    if (end > size) return;
    const content = read(offset + headBytes, end);
    if (!hasLength || crc32(content) !== head.readUInt32BE(8)) {
      // After a power cut, a file can end with sectors that never reached the disk.
      const lastSector = Math.max(offset, end - 1 - ((end - 1) % sectorBytes));
      if (read(lastSector, size).some((byte) => byte !== 0)) yield { offset };
      return;
    }
    yield { offset, content };
    offset = end;
  }
}

const headBytes = 12;
const sectorBytes = 512;
