import { DrillError, exitCode } from '../../lib/errors.ts';
import { count } from '../../lib/format.ts';
import { listed } from '../../lib/listed.ts';
import type { FoundBackups } from './read-backups.ts';

/** Exit code 1 tells people to give up on the files, so it needs all of them to be read, and found unusable. */
export function nothingSaved(
  { backups, earlier, unread }: FoundBackups,
  { hasRoutes, hasExited }: { readonly hasRoutes: boolean; readonly hasExited: boolean },
): DrillError {
  const left = earlier ?? backups[0];
  const file = left && `${left.name} (revision ${count(left.revision)})`;
  const again = [
    'Delete nothing. Remove the cause that the warnings name, and run the command again.',
    ...(file ? [`If that is impossible, restore ${file}.`] : []),
  ].join(' ');
  if (unread.length > 0)
    return new DrillError(
      `Nothing was saved, because drill could not read ${listed(unread)}. ${again}`,
    );
  if (hasExited)
    return new DrillError(
      `Nothing was saved, because etcd ended early. drill cannot tell whether the cause is in the files or on this machine. ${again}`,
    );
  const why = hasRoutes
    ? 'every replay failed'
    : 'no member has a usable database, and no log reaches back to a backup';
  const next = file
    ? `What is left is ${file}: restore that.`
    : 'Name a backup with `--backup`, or the folders of more members.';
  return new DrillError(`Nothing can be saved: ${why}. ${next}`, exitCode.violated);
}
