import type { PlannedMember } from '../../backup/restore/planned-member.ts';
import { DrillError } from '../../lib/errors.ts';
import type { RestoreFlags } from './restore-flags.ts';

/** The value of `--bump-revision`; without one, the plan chooses a value, which other hosts could not know. */
export function readBump(
  flags: Pick<RestoreFlags, 'bump-revision' | 'mark-compacted' | 'yes'>,
  members: readonly PlannedMember[] = [],
): number | undefined {
  const bump = flags['bump-revision'];
  if (bump === 0 && flags['mark-compacted'])
    throw new DrillError(
      '`--mark-compacted` needs a raised revision: remove it, or `--bump-revision 0`.',
    );
  if (bump === undefined && flags.yes && members.some(({ dataDir }) => dataDir === undefined))
    throw new DrillError(
      '`--yes` for only some members needs `--bump-revision`: each host would choose another value, and the members would differ. Run the command without `--yes` first: the plan has the command for each host, with one value. If other hosts are restored already, use their value, or `--bump-revision 0` if they had none.',
    );
  return bump;
}
