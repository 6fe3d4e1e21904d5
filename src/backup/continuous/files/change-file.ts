import { closeSync, fstatSync, openSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { codeOf, explained } from '../../../lib/errors.ts';
import { parseJson } from '../../../lib/parse-json.ts';
import { framesIn } from './frames.ts';
import { changesFormat, type Header, headerSchema } from './header.ts';

export interface ChangeFile {
  readonly name: string;
  readonly path: string;
  readonly sizeBytes: number;
  readonly header: Header;
}

export interface UnreadableFile extends Pick<ChangeFile, 'name' | 'path'> {
  /** A sentence. */
  readonly problem: string;
}

export const changesIn = (folder: string): string => join(folder, 'changes');
/** Where the results of replays are saved. */
export const momentsIn = (folder: string): string => join(folder, 'moments');

const fileName = /^etcd-(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)(\d{3})Z-r\d+\.changes$/;

/** Names sort in the order of writing, even if the clock was set back since the file `after`. */
export function nextName(nowMs: number, revision: number, after = ''): string {
  const afterMs = after && Date.parse(after.replace(fileName, '$1-$2-$3T$4:$5:$6.$7Z'));
  const time = new Date(Math.max(nowMs, Number(afterMs) + 1)).toISOString();
  return `etcd-${time.replaceAll(/[^0-9TZ]/g, '')}-r${revision}.changes`;
}

/** Reads the header of each file of changes in a folder of backups, oldest first. */
export const listChanges = (folder: string): (ChangeFile | UnreadableFile)[] =>
  explained(
    () => namesIn(changesIn(folder)).flatMap((name) => readHeader(changesIn(folder), name) ?? []),
    (reason) => `Cannot read the changes in ${folder}: ${reason}. Check their permissions.`,
  );

function namesIn(changes: string): string[] {
  const names = unlessMissing(() => readdirSync(changes)) ?? [];
  return names.filter((name) => fileName.test(name)).toSorted();
}

/** Undefined if rotation has just removed the file. */
function readHeader(changes: string, name: string): ChangeFile | UnreadableFile | undefined {
  const path = join(changes, name);
  const file = unlessMissing(() => openSync(path, 'r'));
  if (file === undefined) return undefined;
  try {
    const [first] = framesIn(file);
    const json = parseJson(first?.content?.toString() ?? '');
    const { data: header } = headerSchema.safeParse(json);
    if (header) return { name, path, sizeBytes: fstatSync(file).size, header };
    const format = z.object({ format: z.int() }).safeParse(json).data?.format ?? changesFormat;
    const problem =
      format > changesFormat
        ? `${path} has format ${format}, which needs a newer version of drill.`
        : `${path} is damaged: its header is unreadable.`;
    return { name, path, problem };
  } finally {
    closeSync(file);
  }
}

function unlessMissing<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (codeOf(error) === 'ENOENT' || codeOf(error) === 'ENOTDIR') return undefined;
    throw error;
  }
}
