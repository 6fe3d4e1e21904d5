import {
  closeSync,
  fdatasync,
  fsyncSync,
  openSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { codeOf, messageOf } from '../../../lib/errors.ts';
import { NotWritten } from '../../take/write-stream.ts';
import { type Block, encodeBlock } from './block.ts';
import { frameOf } from './frames.ts';
import type { Header } from './header.ts';

/** A file of changes that only grows. Once it is closed, nothing writes to it again. Its methods throw `NotWritten`. */
export interface GrowingFile {
  readonly name: string;
  readonly startedMs: number;
  sizeBytes(): number;
  /** Does not return before the system has the bytes, so a slow disk slows the watch down instead of filling the memory. */
  append(block: Block): void;
  sync(): Promise<void>;
  close(): void;
}

/** The file gets its name only once its header is on the disk. The caller must hold the lock of the folder. */
export function beginFile(changes: string, name: string, header: Header): GrowingFile {
  const [part, path] = [join(changes, '.next.part'), join(changes, name)];
  const head = frameOf(Buffer.from(JSON.stringify(header)));
  const file = onDisk(path, () => {
    try {
      writeFileSync(part, head, { mode: 0o600, flush: true });
      renameSync(part, path);
    } finally {
      rmSync(part, { force: true });
    }
    syncPath(changes);
    return openSync(path, 'a');
  });
  let sizeBytes = head.length;
  return {
    name,
    startedMs: Date.parse(header.startedAt),
    sizeBytes: () => sizeBytes,
    append(block) {
      const frame = frameOf(encodeBlock(block));
      onDisk(path, () => writeFileSync(file, frame));
      sizeBytes += frame.length;
    },
    sync: () =>
      promisify(fdatasync)(file).catch((error: unknown) => Promise.reject(notWritten(path, error))),
    close: () => closeSync(file),
  };
}

/** Puts a file or the entries of a folder on the disk, whoever wrote them. */
export const syncPath = (path: string): void =>
  onDisk(path, () => {
    const file = openSync(path, 'r');
    try {
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
  });

function onDisk<T>(path: string, write: () => T): T {
  try {
    return write();
  } catch (error) {
    throw error instanceof NotWritten ? error : notWritten(path, error);
  }
}

function notWritten(path: string, error: unknown): NotWritten {
  const remedy = codeOf(error) === 'ENOSPC' ? 'Make room there' : 'Check the disk and the folder';
  return new NotWritten(
    `Could not write changes to ${path}: ${messageOf(error)}. What was saved before is intact. ${remedy}, and run the command again.`,
    undefined,
    error,
  );
}
