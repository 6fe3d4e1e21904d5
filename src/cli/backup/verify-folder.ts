import type { Catalog } from '../../backup/continuous/files/chains.ts';
import { doubtsAbout } from '../../backup/continuous/moment/doubts.ts';
import { findMoment } from '../../backup/continuous/moment/find-moment.ts';
import {
  type VerifiedChanges,
  verifyChanges,
} from '../../backup/continuous/moment/verify-changes.ts';
import { DrillError, exitCode } from '../../lib/errors.ts';
import { fromHere } from '../../lib/from-here.ts';
import { print, say, warnings } from '../screen.ts';
import { flawsOf } from './flaws.ts';
import { manifestAt, type ageCheck } from './name-backup.ts';
import { spanLines } from './span-lines.ts';

/** `backup verify` for a folder with changes. Returns the exit code. */
export async function verifyFolder(
  catalog: Catalog,
  asJson: boolean,
  requireRecent: ReturnType<typeof ageCheck>,
): Promise<number> {
  const verified = await verifyChanges(catalog);
  const { manifest } = catalog.chains.at(-1)?.bases.at(-1) ?? {};
  const flaws = manifest ? flawsOf(manifest, manifest) : [];
  if (asJson) print(JSON.stringify({ ...verified, flaws }, null, 2));
  else
    say(
      ...spanLines(verified.spans, fromHere(catalog.folder)),
      ...flaws.map((flaw) => `FAILED: ${flaw}`),
    );
  requireWhole(verified);
  const newest = findMoment(catalog);
  for (const { text } of await doubtsAbout(newest, catalog, []))
    warnings.write(`drill: Warning: ${text}\n`);
  if (flaws.length > 0) return exitCode.violated;
  requireRecent(catalog.folder, manifestAt(newest));
  return exitCode.held;
}

function requireWhole({ problems }: VerifiedChanges): void {
  if (problems.length === 0) return;
  throw new DrillError(
    [
      ...problems,
      'Copy these files again. If they are lost, check the disk, move any damaged full backup out of the folder, and restart `drill backup --follow`. It takes a full backup if the newest moment needs one.',
    ].join('\n'),
  );
}
