import { createReadStream, createWriteStream } from 'node:fs';
import { mkdir, readdir, stat } from 'node:fs/promises';
import { dirname, join, posix } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { extract, pack } from 'tar-stream';

/** Streams a folder or a file as a tar, to be extracted as `as` and to belong to root. */
export function tarOf(folder: string, as: string): Readable {
  const tar = pack();
  const add = async (): Promise<void> => {
    const inner = (await stat(folder)).isDirectory()
      ? await readdir(folder, { recursive: true })
      : [];
    for (const path of ['', ...inner]) {
      const name = posix.join('.', as, path);
      const file = await stat(join(folder, path));
      if (file.isDirectory()) tar.entry({ name, type: 'directory', mode: file.mode });
      else
        await pipeline(
          createReadStream(join(folder, path)),
          tar.entry({ name, size: file.size, mode: file.mode }),
        );
    }
    tar.finalize();
  };
  add().catch((error: Error) => tar.destroy(error));
  return Readable.from(tar);
}

/** Saves the regular files of a tar where `pathOf` says, readable by their owner only. */
export async function saveFiles(
  archive: NodeJS.ReadableStream,
  pathOf: (name: string) => string | undefined,
): Promise<void> {
  const tar = extract();
  const save = async (): Promise<void> => {
    for await (const entry of tar) {
      const path = entry.header.type === 'file' ? pathOf(entry.header.name) : undefined;
      if (path === undefined) {
        entry.resume();
        continue;
      }
      await mkdir(dirname(path), { recursive: true, mode: 0o700 });
      await pipeline(entry, createWriteStream(path, { mode: 0o600, highWaterMark }));
    }
  };
  await Promise.all([pipeline(archive, tar), save()]);
}

/** Lets many chunks wait for one write. */
const highWaterMark = 4 << 20;
