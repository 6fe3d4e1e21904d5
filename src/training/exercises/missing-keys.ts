import { setTimeout as pause } from 'node:timers/promises';
import { type Exercise, restoreAll } from '../exercise.ts';

const writeBack = `jq -r '.kvs[] | [.key, .value] | @tsv' | while read -r key value; do
  etcdctl put "$(base64 -d <<<$key)" "$(base64 -d <<<$value)"
done`;

export const missingKeys: Exercise = {
  title: 'The shop forgot its settings',
  topic: 'Data',
  level: 2,
  alert:
    'A ticket from the shop team: a script deleted all keys below config/, and should not have. Every member is healthy. A backup of last night is in /backups.',
  users: 'Prices are shown in the wrong currency. Orders go on.',
  async break({ shell }) {
    await shell.must('etcdctl snapshot save /backups/last-night.db --endpoints=m1:2379', 30_000);
    await pause(1000);
    await shell.must('etcdctl del config/ --prefix');
    await pause(1000);
    return {};
  },
  hints: [
    {
      say: [
        'Orders go on, and must not be lost. Do you need a restore?',
        'etcd keeps old revisions until they are compacted. At which revision were the keys deleted? `etcdctl watch config/ --prefix --rev=1 -w json` shows every change with its `mod_revision`.',
        'Read them as they were before: `etcdctl get config/ --prefix --rev=REVISION`, with the revision before the first deletion.',
        'Write each of them again with `etcdctl put`. With `-w json`, keys and values are in base64, and `jq` can take them apart.',
      ],
    },
  ],
  explanation:
    'A restore would take the whole cluster back to last night, with all orders since. But etcd keeps old revisions until they are compacted: read the keys at the revision before they were deleted, and write them back while everything else goes on. If the revision is compacted, take the keys from a backup that you restore elsewhere. Be quick: Kubernetes compacts every five minutes.',
  solutions: [
    {
      title: 'Read the keys at an older revision, and write them back',
      commands: `
deleted=$(timeout 3 etcdctl watch config/ --prefix --rev=1 -w json | jq '.Events[] | select(.type == 1 or .type == "DELETE") | .kv.mod_revision' | head -n 1)
etcdctl get config/ --prefix --rev=$((deleted - 1)) -w json | ${writeBack}
`,
    },
    {
      title: 'Take the keys from the backup, in an etcd of its own',
      commands: `
etcdutl snapshot restore /backups/last-night.db --data-dir /tmp/old
etcd --data-dir /tmp/old >/tmp/old.log 2>&1 &
until etcdctl endpoint health --endpoints=127.0.0.1:2379; do sleep 1; done
etcdctl get config/ --prefix --endpoints=127.0.0.1:2379 -w json | ${writeBack}
kill %1
`,
    },
  ],
  wrongFixes: [
    {
      title: 'Restore the backup on all members',
      commands: restoreAll('/backups/last-night.db'),
      losesData: true,
    },
    {
      title: 'Restart every member',
      commands: 'for m in m1 m2 m3; do member stop $m; member start $m; done',
    },
  ],
};
