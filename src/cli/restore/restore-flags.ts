import { DrillError } from '../../lib/errors.ts';
import { momentFlags } from '../backup/moment-flags.ts';
import { type FlagTable, type FlagValues, inGroup } from '../flags.ts';
import { onFile } from '../on/flags.ts';
import { flag } from '../flag.ts';

/** Of every command that reads a backup. */
export const skipHashCheck = flag.switch(
  'Accept a raw copy of member/snap/db, if nothing else is left',
);

/** Of every repair. */
export const operatorPaused = flag.switch(
  'Confirm that the operator which owns the pods is paused',
);

export const breakLock = flag.switch('Take over from a repair or drill that hangs');

export const restoreFlags = {
  file: flag.argument(
    'FILE|FOLDER',
    'A backup, a folder (uses its newest backup), or - for a pipe',
  ),
  on: { ...onFile, help: 'Restore the cluster in this file from `drill attach --save`' },
  script: flag.switch('Print the steps as a shell script'),
  'stage-only': flag.switch('Test the restore on each host, without stopping any member'),
  prepare: flag.text('FILE', 'Write a snapshot with a raised revision, for another restore tool'),
  output: flag.text('DIR', 'Write the report to a new folder in DIR', { otherwise: 'reports' }),
  ...momentFlags,
  ...inGroup('After an earlier restore', {
    undo: flag.switch('Bring back the data from before a restore'),
    id: flag.text('ID', 'Undo this restore', { otherwise: 'the unfinished one' }),
    abandon: flag.switch('Begin a new restore, although another one is unfinished'),
    'break-lock': breakLock,
  }),
  ...inGroup('A script without SSH', {
    'data-dir': flag.text('DIR', 'Assume this data folder on every host', {
      otherwise: '/var/lib/etcd',
    }),
    unit: flag.text('NAME', 'Assume this systemd unit', {
      otherwise: 'etcd.service, or the pod of kubeadm',
    }),
  }),
  ...inGroup('On each host by hand', {
    member: flag.list(
      'NAME=PEER-URL[=DATA-DIR]',
      'Add a member; give DATA-DIR if it runs on this host',
    ),
    'wal-dir': flag.list('NAME=WAL-DIR', 'Put the write-ahead log of a member into WAL-DIR'),
    endpoints: flag.text('HOST:PORT,...', 'Refuse to restore while the old cluster answers here'),
  }),
  ...inGroup('The tool on this machine', {
    etcdutl: flag.text('FILE', 'Restore with this etcdutl', {
      otherwise: 'from PATH, else Docker',
    }),
    etcd: flag.text('VERSION', 'Restore with the etcdutl of this etcd, in Docker'),
  }),
  ...inGroup('Revisions', {
    'bump-revision': flag.integer(
      { min: 0, max: 1e15 },
      'Raise the revision by N for watchers; 0 keeps it',
      { otherwise: 'chosen by the plan' },
    ),
    'mark-compacted': flag.switch('Cancel watches of old revisions; every bump does this'),
  }),
  'skip-hash-check': skipHashCheck,
  'old-cluster-stopped': flag.switch(
    'Confirm that the old cluster is stopped, if drill cannot check',
  ),
  'operator-paused': operatorPaused,
  'new-addresses': flag.switch('Allow members that differ from those in the backup'),
  token: {
    kind: 'text',
    help: 'With `--member`: use the cluster token of the plan',
    otherwise: 'a new one',
  },
  yes: flag.switch('Restore, instead of only printing the plan'),
} as const satisfies FlagTable;

export type GivenFlags = FlagValues<typeof restoreFlags>;
/** Only `--undo` needs no backup. */
export type RestoreFlags = GivenFlags & { readonly file: string };

export const onlyForScripts = (): DrillError =>
  new DrillError(
    '`--data-dir` and `--unit` are for `--script` without SSH. With `--on`, drill asks the hosts: remove them.',
  );
