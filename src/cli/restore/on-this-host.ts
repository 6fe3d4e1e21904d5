import { backupPath } from '../../backup/packed/snapshot-source.ts';
import { findTool } from '../../backup/restore/find-tool.ts';
import {
  probeAll,
  refuseRunning,
  restoredIds,
  silentOf,
} from '../../backup/restore/running-members.ts';
import { localMembers, readMembers } from '../../backup/restore/planned-member.ts';
import {
  draftPlan,
  type RestoreRequest,
  type SettledRestore,
  settlePlan,
} from '../../backup/restore/settle-plan.ts';
import { openBackup } from '../../backup/take/open-backup.ts';
import type { Announce } from '../../docker/engine.ts';
import { printSteps } from '../../docker/setup/print-steps.ts';
import { ownerOf, refuseOccupied } from '../../repair/restore/local-folders.ts';
import { DrillError } from '../../lib/errors.ts';
import { restoreLocal } from '../../repair/restore/restore-local.ts';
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
  if (flags.yes && process.platform !== 'linux')
    throw new DrillError(
      `\`restore --member\` needs Linux, but this machine runs ${process.platform}. Run it on the host of the member.`,
    );
  const members = readMembers(flags.member, flags['wal-dir']);
  const token = readToken(flags.token, { yes: flags.yes, members });
  const bump = readBump(flags, members);
  const endpoints = (
    flags.endpoints === undefined ? [] : readEndpoints(flags.endpoints, {}, process.env)
  ).map(({ address }) => address);
  const announce = printSteps(process.stderr);
  await using snapshot = await openBackup(backupPath(flags.file));
  refuseOccupied(localMembers({ members }));
  const request: RestoreRequest = {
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
  };
  if (flags.yes) await restore(request, flags, announce);
  else printPlan(await settlePlan(request), flags);
}

async function restore(
  request: RestoreRequest,
  flags: RestoreFlags,
  announce: Announce,
): Promise<void> {
  const { plan, probed, verify } = await draftPlan(request);
  const signal = interruptSignal({
    doing: 'removing the incomplete restore',
    left: 'the next `drill restore` removes the incomplete one',
  });
  const check = async (): Promise<SettledRestore> => {
    const settled = await verify();
    // Making an image can take minutes, in which the old cluster may have been started.
    refuseRunning(await probeAll(probed, restoredIds(plan.members, plan.token)), {
      oldClusterStopped: request.oldClusterStopped,
      kubernetes: settled.summary.kubernetes,
    });
    return settled;
  };
  const settled = await announce('verify and restore', () => restoreLocal(plan, check, signal));
  print([...planLines(settled, sharedFlags(settled, flags)), ...doneLines(settled, ownerOf)]);
}

function printPlan(settled: SettledRestore, flags: RestoreFlags): void {
  const shared = sharedFlags(settled, flags);
  print([
    ...planLines(settled, shared),
    'This is only the plan. To restore, run:',
    `  ${restoreCommand(settled.plan, shared)}`,
    ...(settled.summary.kubernetes?.distribution
      ? [
          'To restore the whole Kubernetes cluster, use `--on FILE` or `--script` instead of `--member`.',
        ]
      : []),
  ]);
}

const sharedFlags = ({ probed }: SettledRestore, flags: RestoreFlags): RestoreFlags =>
  silentOf(probed).length > 0 ? { ...flags, 'old-cluster-stopped': true } : flags;
