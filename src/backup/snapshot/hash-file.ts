import { createHash } from 'node:crypto';
import { readSync } from 'node:fs';

const chunkBytes = 256 << 10;

/** Hashes an open file with SHA-256, from its begin and in parts. */
export function fileHasher(handle: number) {
  const hash = createHash('sha256');
  const chunk = Buffer.allocUnsafe(chunkBytes);
  let at = 0;
  const hashUpTo = (end: number): void => {
    while (at < end) {
      const read = readSync(handle, chunk, 0, Math.min(chunkBytes, end - at), at);
      if (read === 0) return;
      hash.update(chunk.subarray(0, read));
      at += read;
    }
  };
  return {
    hashUpTo,
    /** Undefined if the file ends before `end`. */
    digest(end: number): string | undefined {
      hashUpTo(end);
      return at === end ? hash.digest('hex') : undefined;
    },
  };
}
