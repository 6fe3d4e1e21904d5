import { createReadStream } from 'node:fs';
import { open, stat } from 'node:fs/promises';
import { pipeline, type Transform } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { amount } from '../../lib/format.ts';

export interface Packer {
  readonly suffix: string;
  /** The first bytes of its files, in hexadecimal. */
  readonly magic: RegExp;
  /** With a file as the last word, prints its content. */
  readonly command: readonly string[];
  readonly unpack: (path: string) => AsyncIterable<Buffer>;
}

const chunkSize = 2 ** 20;

export const packers: readonly Packer[] = [
  {
    suffix: '.gz',
    magic: /^1f8b08/,
    command: ['gzip', '-dcf'],
    unpack: (path) => through(path, createGunzip({ chunkSize })),
  },
  {
    suffix: '.zst',
    // `pzstd` begins with a frame that is skipped.
    magic: /^28b52ffd|^502a4d18/,
    command: ['zstd', '-dcf'],
    unpack: unzstd,
  },
  { suffix: '.zip', magic: /^504b0304/, command: ['unzip', '-p'], unpack: unzip },
];

/** By the first bytes of a regular file, whatever its name is. */
export async function packerOf(path: string): Promise<Packer | undefined> {
  await using file = await open(path);
  const { buffer } = await file.read(Buffer.alloc(4), 0, 4, 0);
  return packers.find(({ magic }) => magic.test(buffer.toString('hex')));
}

/** Begins only when somebody reads, because an earlier error would have no listener. */
async function* through(path: string, decoder: Transform, start = 0): AsyncGenerator<Buffer, void> {
  const packed = createReadStream(path, { start, highWaterMark: chunkSize });
  try {
    // The reader gets every error from the last stream. `compose` may miss that of a truncated file.
    yield* pipeline(packed, decoder, () => undefined);
  } finally {
    packed.destroy();
  }
}

/** A decoder of Node ends with its first frame, and a file may have several. */
async function* unzstd(path: string): AsyncGenerator<Buffer, void> {
  const { size } = await stat(path);
  for (let start = 0; start < size;) {
    const decoder = createZstdDecompress({ chunkSize });
    yield* through(path, decoder, start);
    if (decoder.bytesWritten === 0) throw new Error(`no frame begins at byte ${start}`);
    start += decoder.bytesWritten;
  }
}

async function* unzip(path: string): AsyncGenerator<Buffer, void> {
  const { openPromise } = await import('yauzl');
  const zip = await openPromise(path, { autoClose: false });
  try {
    const files = [];
    for await (const entry of zip.eachEntry()) if (!entry.fileName.endsWith('/')) files.push(entry);
    const [file] = files;
    if (file === undefined || files.length > 1)
      throw new Error(`it has ${amount(files.length, 'file')}, expected only the snapshot`);
    yield* await zip.openReadStreamPromise(file);
  } finally {
    zip.close();
  }
}
