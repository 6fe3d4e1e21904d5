import { readFileSync, statSync } from 'node:fs';
import { DrillError } from './errors.ts';
import { bytes } from './format.ts';

/** The largest files that drill reads into memory, in bytes. */
export const sizeLimits = {
  /** Files that people write: plans, cluster files, rules, scenarios, certificates. */
  written: 8 * 1024 ** 2,
  /** Files that programs record: journals, results, saved states, histories of other tools. */
  recorded: 500 * 1024 ** 2,
} as const;

/** Reads a file in UTF-8, with or without a byte-order mark. */
export function readText(path: string, limitBytes: number = sizeLimits.written): string {
  const content = readBytes(path, limitBytes);
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(content);
  } catch (error) {
    throw new DrillError(
      `${path} is not UTF-8 text. Check that it is the right file, and save it as UTF-8.`,
      undefined,
      error,
    );
  }
}

export function readBytes(path: string, limitBytes: number = sizeLimits.written): Buffer {
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  if (size > limitBytes)
    throw new DrillError(
      `${path} is too large: ${bytes(size)} (limit ${bytes(limitBytes)}). Check that it is the right file.`,
    );
  return readFileSync(path);
}
