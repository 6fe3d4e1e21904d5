import { statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { type Catalog, readCatalog } from '../../backup/continuous/files/chains.ts';
import { findMoment, type Moment } from '../../backup/continuous/moment/find-moment.ts';
import { newerBackup } from '../../backup/continuous/moment/newer-backup.ts';
import { placeText } from '../../backup/continuous/moment/spans.ts';
import { readUntil } from '../../backup/continuous/moment/until.ts';
import { DrillError } from '../../lib/errors.ts';
import { warnings } from '../screen.ts';
import type { MomentFlags } from './moment-flags.ts';

export interface NamedMoment extends Moment {
  readonly catalog: Catalog;
}

/** The moment that a path and `--until` name. Undefined if they name an ordinary backup, or the newest one of a folder. */
export async function namedMoment(
  path: string,
  { until }: Pick<MomentFlags, 'until'>,
): Promise<NamedMoment | undefined> {
  const wanted = until === undefined ? undefined : readUntil(until);
  const isFolder = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  if (!isFolder && wanted === undefined) return undefined;
  const catalog = await readCatalog(isFolder ? path : dirname(path));
  if (catalog.newestName === undefined) {
    if (wanted === undefined) return undefined;
    throw new DrillError(
      `\`--until\` needs a folder of \`drill backup --follow\` or \`--incremental\`, and ${path} has no saved changes. Name such a folder, or remove the flag.`,
    );
  }
  const newer = wanted === undefined ? await newerBackup(catalog) : undefined;
  if (newer === undefined)
    return { ...findMoment(catalog, wanted, isFolder ? undefined : path), catalog };
  warnings.write(
    `drill: Warning: ${basename(newer.path)} is newer than the saved changes, which end at ${placeText(newer.end)}. drill uses them only with \`--until\`.\n`,
  );
  return undefined;
}
