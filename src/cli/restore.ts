import { resolve } from 'node:path';
import { findTool } from '../backup/restore/find-tool.ts';
import { ownerOf } from '../backup/restore/member-folders.ts';
import {
  probeAll,
  refuseRunning,
  restoredIds,
  silentOf,
} from '../backup/restore/running-members.ts';
import { readMembers } from '../backup/restore/planned-member.ts';
import { restoreFiles } from '../backup/restore/restore-files.ts';
import { settlePlan } from '../backup/restore/settle-plan.ts';
import { printSteps } from '../docker/setup/print-steps.ts';
import { readEndpoints } from './access.ts';
import { command } from './command.ts';
import { interruptSignal } from './interrupt.ts';
import { kubernetesProcedure } from './restore/kubernetes-procedure.ts';
import { doneLines, planLines } from './restore/plan-lines.ts';
import { readBump } from './restore/read-bump.ts';
import { readToken } from './restore/read-token.ts';
import { restoreCommand } from './restore/restore-command.ts';
import { restoreFlags } from './restore/restore-flags.ts';
import { print } from './screen.ts';

export default command({
  flags: restoreFlags,
  examples: {
    'restore backup.db --member m1=http://10.0.0.1:2380=/var/lib/etcd --member m2=http://10.0.0.2:2380':
      'Print the plan for two hosts; this one runs m1',
    'restore backup.db --on staging.yaml':
      'Kubernetes: print every command for kubeadm, k3s or RKE2',
  },
  notes: [
    'A restore makes a new cluster: restore the same file on the host of every member. The plan contains the command for each host.',
  ],
  exitCodes: {
    0: 'The plan was printed, or the backup restored',
    1: 'The backup does not match its manifest',
    3: 'The restore was refused or failed',
  },
  run: async (flags) => {
    const procedure = await kubernetesProcedure(flags);
    if (procedure !== undefined) return print(procedure);
    const members = readMembers(flags.member, flags['wal-dir']);
    const token = readToken(flags.token, { yes: flags.yes, members });
    const bump = readBump(flags, members);
    const endpoints = (
      flags.endpoints === undefined ? [] : readEndpoints(flags.endpoints, {}, process.env)
    ).map(({ address }) => address);
    const announce = printSteps(process.stderr);
    const settled = await settlePlan({
      snapshot: resolve(flags.file),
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
          ? ['To see every step for the whole Kubernetes cluster, leave out `--member`.']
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
  },
});
