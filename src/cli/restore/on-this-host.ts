import { backupPath } from '../../backup/packed/snapshot-source.ts';
import { findTool } from '../../backup/restore/find-tool.ts';
import { ownerOf } from '../../backup/restore/member-folders.ts';
import {
  probeAll,
  refuseRunning,
  restoredIds,
  silentOf,
} from '../../backup/restore/running-members.ts';
import { readMembers } from '../../backup/restore/planned-member.ts';
import { restoreFiles } from '../../backup/restore/restore-files.ts';
import { settlePlan } from '../../backup/restore/settle-plan.ts';
import { openBackup } from '../../backup/take/open-backup.ts';
import { printSteps } from '../../docker/setup/print-steps.ts';
import { readEndpoints } from '../access.ts';
import { interruptSignal } from '../interrupt.ts';
import { doneLines, planLines } from './plan-lines.ts';
import { readBump } from './read-bump.ts';
import { readToken } from './read-token.ts';
import { restoreCommand } from './restore-command.ts';
import type { RestoreFlags } from './restore-flags.ts';
import { print } from '../screen.ts';

/** `restore --member`: restores the members of this host, or prints the plan with the command for each host. */
export async function restoreOnThisHost(flags: RestoreFlags): Promise<void> {
  const members = readMembers(flags.member, flags['wal-dir']);
  const token = readToken(flags.token, { yes: flags.yes, members });
  const bump = readBump(flags, members);
  const endpoints = (
    flags.endpoints === undefined ? [] : readEndpoints(flags.endpoints, {}, process.env)
  ).map(({ address }) => address);
  const announce = printSteps(process.stderr);
  await using snapshot = await openBackup(backupPath(flags.file));
  const settled = await settlePlan({
    snapshot,
    members,
    endpoints,
    ...(token !== undefined && { token }),
    ...(bump !== undefined && { bump }),
    yes: flags.yes,
    newAddresses: flags['new-addresses'],
    oldClusterStopped: flags['old-cluster-stopped'],
    skipHashCheck: flags['skip-hash-check'],
    findTool: (usual) =>
      findTool({ etcdutl: flags.etcdutl, etcd: flags.etcd, usual, bump, announce }),
  });
  const isSilent = silentOf(settled.probed).length > 0;
  const shared = isSilent ? { ...flags, 'old-cluster-stopped': true } : flags;
  print(planLines(settled, shared));
  if (!flags.yes) {
    print([
      'This is only the plan. To restore, run:',
      `  ${restoreCommand(settled.plan, shared)}`,
      ...(settled.summary.kubernetes?.distribution
        ? [
            'To restore the whole Kubernetes cluster, use `--on FILE` or `--script` instead of `--member`.',
          ]
        : []),
    ]);
    return;
  }
  // Making an image can take minutes, in which the old cluster may have been started.
  const own = restoredIds(settled.plan.members, settled.plan.token);
  refuseRunning(await probeAll(settled.probed, own), {
    oldClusterStopped: flags['old-cluster-stopped'],
    kubernetes: settled.summary.kubernetes,
  });
  const signal = interruptSignal({
    doing: 'removing the incomplete restore',
    left: 'the next `drill restore` removes the incomplete one',
  });
  await announce('restore', () =>
    restoreFiles({ ...settled.plan, sha256: settled.summary.sha256 }, signal),
  );
  print(doneLines(settled, ownerOf));
}
