import { existsSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { DrillError } from '../lib/errors.ts';

/** The folder of a run, which people also name by one of its files: a run ends with the path of `report.html`. */
export function runFolder(path: string, hint = ''): string {
  if (!existsSync(path) || statSync(path).isDirectory()) return resolve(path);
  const folder = dirname(resolve(path));
  if (existsSync(join(folder, 'journal.jsonl'))) return folder;
  throw new DrillError(`${path} is a file. Name the folder of a run${hint}.`);
}
