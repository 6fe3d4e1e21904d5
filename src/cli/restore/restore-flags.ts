import { on } from '../access.ts';
import { type FlagTable, type FlagValues, inGroup } from '../flags.ts';
import { flag } from '../flag.ts';

/** Of every command that reads a backup. */
export const skipHashCheck = flag.switch(
  'Accept a raw copy of member/snap/db, if nothing else is left',
);

export const restoreFlags = {
  file: { kind: 'argument', required: true, help: 'The backup' },
  member: flag.list(
    'NAME=PEER-URL[=DATA-DIR]',
    'Add a member; give DATA-DIR if it runs on this host',
  ),
  'wal-dir': flag.list('NAME=WAL-DIR', 'Put the write-ahead log of a member into WAL-DIR'),
  endpoints: flag.text('HOST:PORT,...', 'Refuse to restore while the old cluster answers here'),
  on: {
    ...on,
    help: 'Kubernetes: find hosts and folders with this file of `attach --save`',
    reproduce: false,
  },
  ...inGroup('Tool', {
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
    'mark-compacted': flag.switch('Cancel watches of old revisions, as every bump does'),
  }),
  'skip-hash-check': skipHashCheck,
  'old-cluster-stopped': flag.switch(
    'Confirm that the old cluster is stopped, where drill cannot check it',
  ),
  'new-addresses': flag.switch('Allow members that differ from those in the backup'),
  token: { kind: 'text', help: 'Use the cluster token of the plan', otherwise: 'a new one' },
  yes: flag.switch('Restore, instead of only printing the plan'),
} as const satisfies FlagTable;

export type RestoreFlags = FlagValues<typeof restoreFlags>;
