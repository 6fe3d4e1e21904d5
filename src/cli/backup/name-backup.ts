import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { basesFor } from '../../backup/continuous/files/chains.ts';
import type { Moment } from '../../backup/continuous/moment/find-moment.ts';
import { backupPath } from '../../backup/packed/snapshot-source.ts';
import type { Manifest } from '../../backup/take/manifest.ts';
import { readAge } from '../../backup/take/read-retention.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { chooseBackup } from '../../repair/restore/choose-backup.ts';
import { flag } from '../flag.ts';
import type { FlagTable, FlagValues } from '../flags.ts';
import { warnings } from '../screen.ts';
import { ageText } from './backup-lines.ts';
import { momentFlags } from './moment-flags.ts';

/** How `rehearse` and `backup verify` are told which backup is meant. */
export const backupFlags = {
  file: flag.argument(
    'FILE|FOLDER',
    'A backup, a folder (uses its newest backup), or - for a pipe',
    {
      required: true,
    },
  ),
  manifest: flag.text('FILE', 'Read the manifest of the backup from FILE', {
    otherwise: 'the one beside it',
  }),
  'max-age': flag.text('AGE', 'Fail if the backup is older than AGE, for example 26h or 8d'),
  ...momentFlags,
} as const satisfies FlagTable;

type BackupFlags = FlagValues<typeof backupFlags>;

/** The path of the backup that the flags name. */
export async function namedBackup({ file }: Pick<BackupFlags, 'file'>): Promise<string> {
  const path = backupPath(file);
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory();
  // Whoever opens a data directory says what to do with it.
  if (!isFolder || existsSync(join(path, 'member/snap/db'))) return path;
  const warn = (message: string): void => void warnings.write(`drill: Warning: ${message}\n`);
  return (await chooseBackup(path, [], { warn })).path;
}

/** For `ageCheck`: a moment is as old as the last time at which it was known to be current. */
export function manifestAt({ chain, position }: Moment): Manifest | undefined {
  const [base] = basesFor(chain, position.revision);
  return base && { ...base.manifest, takenAt: new Date(position.currentMs).toISOString() };
}

/** Reads `--max-age`. The result throws a `DrillError` for a backup that is older, or of unknown age. */
export function ageCheck({ 'max-age': limit }: Pick<BackupFlags, 'max-age'>) {
  const mostMs = limit === undefined ? undefined : readAge('--max-age', limit);
  return (path: string, manifest: Manifest | undefined, nowMs = Date.now()): void => {
    if (mostMs === undefined) return;
    const unknown = (why: string): DrillError =>
      new DrillError(`The age of ${path} is unknown: ${why}.`, exitCode.inconclusive);
    if (manifest === undefined)
      throw unknown('it has no manifest. Name that with `--manifest`, or remove `--max-age`');
    if (manifest.rescued) throw unknown('it was rescued from older files. Take a new backup');
    const ageMs = nowMs - Date.parse(manifest.takenAt);
    if (ageMs < 0)
      throw unknown(`its time, ${manifest.takenAt}, lies in the future. Correct the clock`);
    if (ageMs > mostMs)
      throw new DrillError(
        `${path} is ${ageText(ageMs)} (limit ${limit}). Check that backups are still taken.`,
        exitCode.violated,
      );
  };
}
