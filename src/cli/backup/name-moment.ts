import { statSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { type Catalog, readCatalog } from '../../backup/continuous/files/chains.ts';
import { findMoment, type Moment } from '../../backup/continuous/moment/find-moment.ts';
import { newerBackup } from '../../backup/continuous/moment/newer-backup.ts';
import { placeText, timeText } from '../../backup/continuous/moment/spans.ts';
import { readUntil, type Until } from '../../backup/continuous/moment/until.ts';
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
  if (newer === undefined) {
    const moment = findMoment(catalog, wanted, isFolder ? undefined : path);
    warnIfEarlier(moment, wanted);
    return { ...moment, catalog };
  }
  warnings.write(
    `drill: Warning: ${basename(newer.path)} is newer than the saved changes, which end at ${placeText(newer.end)}. drill uses them only with \`--until\`.\n`,
  );
  return undefined;
}

const usualLagMs = 60_000;

/** A follower that catches up does not learn when the revisions were written. */
function warnIfEarlier({ position }: Moment, until: Until | undefined): void {
  if (until === undefined || !('timeMs' in until)) return;
  if (until.timeMs - position.currentMs <= usualLagMs) return;
  warnings.write(
    `drill: Warning: The saved changes were not current at ${timeText(until.timeMs)}, so drill uses ${placeText(position)}. To get later writes, name a revision with \`--until\`.\n`,
  );
}
