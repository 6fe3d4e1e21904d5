import type { MemberDescription } from '../cluster/external/describe/description.ts';
import { quoted } from '../lib/advice.ts';
import { isMountedIn } from './data-folder.ts';
import type { Shell } from './shell.ts';
import { command, runCommand } from './step.ts';

/**
 * A start script may delete the whole data folder, as Bitnami's does if it thinks that the member was removed. So this gives
 * such a member a work folder beside its data folder, if the volume has room for one. Changes nothing.
 */
export async function withWorkFolder(
  member: MemberDescription,
  files: Shell,
): Promise<MemberDescription> {
  const workFolder = `${member.dataFolder}.drill`;
  const printed = await runCommand(
    command(files, [
      `data=${quoted(member.dataFolder)}`,
      'has_restores() { ls "$1"/restore-*/plan.json >/dev/null 2>&1; }',
      // All restores of a member are in one place, so that each can be undone.
      `! has_restores ${quoted(workFolder)} || { echo beside; exit; }`,
      '! has_restores "$data" || exit 0',
      'above=$(dirname "$data")',
      'while [ ! -d "$above" ]; do above=$(dirname "$above"); done',
      '[ "$(stat -Lc %d "$above")" != "$(stat -c %d /)" ] && [ -w "$above" ] || exit 0',
      // Folders are renamed between the two, which needs one mount.
      `[ -L "$data" ] || ${isMountedIn('$data')} || echo beside`,
    ]),
  );
  return printed.trim() === 'beside' ? { ...member, workFolder } : member;
}
