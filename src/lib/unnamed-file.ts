import { randomUUID } from 'node:crypto';
import { type FileHandle, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** An empty temporary file. Without a name, nothing that is written to it outlives the process. */
export async function unnamedFile(): Promise<FileHandle> {
  const path = join(tmpdir(), `etcd-drill-${randomUUID()}`);
  const file = await open(path, 'wx+', 0o600);
  await rm(path);
  return file;
}
