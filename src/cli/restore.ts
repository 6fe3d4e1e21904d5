import { DrillError } from '../lib/errors.ts';
import { command } from './command.ts';
import { refuseDirectCluster } from './on/file-for-repairs.ts';
import { restoreOnThisHost } from './restore/on-this-host.ts';
import { type GivenFlags, onlyForScripts, restoreFlags } from './restore/restore-flags.ts';

export default command({
  flags: restoreFlags,
  examples: {
    'restore backups --on prod.yaml': 'Print the plan for the newest backup in a folder',
    'restore backups --on prod.yaml --yes': 'Restore that backup, or resume an interrupted restore',
    'restore backups --on prod.yaml --stage-only --yes':
      'Test that the hosts can restore it, without an outage',
    'restore backups --on prod.yaml --until 412903':
      'Print the plan for a restore to this revision of a continuous backup',
    'restore --on prod.yaml --undo': 'Show how to undo a restore, and which writes would be lost',
    'restore backups --prepare restore.db':
      'Write a snapshot for the restore command of Talos or k0s',
    'restore backup.db --member m1=http://10.0.0.1:2380=/var/lib/etcd --member m2=http://10.0.0.2:2380':
      'Print the plan for two hosts without SSH, on the host of m1',
  },
  notes: [
    'With `--on`, drill restores members in systemd units, containers, StatefulSets and static pods of kubeadm. For k3s and RKE2 it prints a script. Old data is moved aside, not deleted.',
  ],
  exitCodes: {
    0: 'The plan or the script was printed, or the backup restored, staged or prepared',
    1: 'The backup does not match its manifest, or the cluster does not serve it',
    2: 'The cluster was restored, but could not be compared with the backup',
    3: 'The backup is damaged, or the restore was refused or failed',
  },
  checkWords: refuseDirectCluster,
  run: async (flags) => {
    if (flags['stage-only']) refuseBesideStageOnly(flags);
    if (flags.until !== undefined) refuseBesideUntil(flags);
    refuseConflicts(flags);
    const { file, on } = flags;
    // What reaches other hosts takes long to load, and `--member` needs none of it.
    if (flags.undo && on !== undefined) {
      const { undoRestore } = await import('./restore/undo.ts');
      return undoRestore({ ...flags, on });
    }
    if (file === undefined)
      throw new DrillError(
        'Name the backup, or its folder: `drill restore FILE --on cluster.yaml`.',
      );
    if (flags.prepare !== undefined) {
      const { prepareRestore } = await import('./restore/prepare.ts');
      return prepareRestore({ ...flags, file }, flags.prepare);
    }
    if (flags.member.length > 0) return restoreOnThisHost({ ...flags, file });
    const { restoreOnCluster } = await import('./restore/on-cluster.ts');
    return restoreOnCluster({ ...flags, file });
  },
});

const firstGiven = (flags: GivenFlags, names: readonly (keyof GivenFlags)[]) =>
  names.find((name) =>
    [flags[name]].flat().some((value) => value !== undefined && value !== false),
  );

function refuseBesideStageOnly(flags: GivenFlags): void {
  const other = firstGiven(flags, [
    'member',
    'prepare',
    'script',
    'undo',
    'abandon',
    'old-cluster-stopped',
  ]);
  if (other !== undefined)
    throw new DrillError(
      `\`--stage-only\` only tries a restore on the hosts. Remove \`--${other}\`.`,
    );
}

function refuseBesideUntil({ member, undo }: GivenFlags): void {
  if (undo)
    throw new DrillError(
      '`--until` selects what to restore, and `--undo` ends a restore. Remove one.',
    );
  if (member.length > 0)
    throw new DrillError(
      'With `--member`, all hosts need the same file. Save it with `drill backup verify FOLDER --until …`, and name that instead.',
    );
}

function refuseConflicts(flags: GivenFlags): void {
  const given = (...names: (keyof GivenFlags)[]) => firstGiven(flags, names);
  const ofCluster = given('on', 'script', 'undo', 'id', 'abandon', 'output', 'data-dir', 'unit');
  const ofMember = given('member', 'wal-dir', 'endpoints', 'token');
  if (flags.prepare !== undefined && (ofCluster ?? ofMember))
    throw new DrillError(
      `\`--prepare\` only writes a file, and needs no cluster. Remove \`--${ofCluster ?? ofMember}\`.`,
    );
  const byHand = flags.member.length > 0;
  const other = byHand ? ofCluster : ofMember;
  if (other !== undefined)
    throw new DrillError(
      byHand
        ? `\`--${other}\` is for a restore of the whole cluster, and \`--member\` for one on this host. Remove one.`
        : `\`--${other}\` needs \`--member\`. Without that, drill uses the settings of the members.`,
    );
  if (flags.script && flags.yes)
    throw new DrillError('`--script` prints the steps, and `--yes` performs them. Remove one.');
  if (flags.yes && given('data-dir', 'unit')) throw onlyForScripts();
  if (flags.id !== undefined && !flags.undo)
    throw new DrillError('`--id` names the restore to undo. Add `--undo`, or remove it.');
  if (flags.abandon && flags.undo)
    throw new DrillError('`--abandon` begins a new restore, and `--undo` ends one. Remove one.');
  if (flags.undo && flags.on === undefined)
    throw new DrillError('`--undo` needs `--on FILE`: the state of a restore is on the hosts.');
}
