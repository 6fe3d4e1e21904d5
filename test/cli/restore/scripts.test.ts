import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { drillHere } from '../../fixtures/drill.ts';
import { changed, goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

/** A backup of three hosts that run etcd 3.4 as a static pod. */
const ofKubeadm = () => gunzipSync(readFileSync('test/golden-snapshots/kubeadm.db.gz'));

/** Runs the first step of a script, on hosts that are this machine with the files of `root`. */
function check(script: string, root: string) {
  const bin = join(root, 'bin');
  mkdirSync(bin, { recursive: true });
  const programs = {
    ssh: 'shift; exec sh -c "$*"',
    systemctl: `[ "$1" = cat ] && cat ${root}/unit || echo CanStart=yes`,
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(bin, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const env = { PATH: `${bin}:${process.env['PATH']}`, SUDO: '' };
  return spawnSync('sh', ['-c', script.slice(0, script.indexOf("echo '2."))], {
    env,
    encoding: 'utf8',
  });
}

test('without SSH, a backup of kubeadm has a script for the hosts that it names', async () => {
  using temporary = temporaryFolder();
  const file = written(temporary.path, ofKubeadm(), "monday's backup.db");
  const { exitCode, stdout } = await drillHere(['restore', file, '--bump-revision', '0']);
  expect(exitCode).toBe(0);
  expect(stdout).toContain('Stop the control plane on kubehelper1, kubehelper2 and kubehelper3');
  expect(stdout).toContain('# WARNING: The revision goes back');
  expect(spawnSync('sh', ['-n'], { input: stdout }).status).toBe(0);
});

test('without SSH, the script stops at once if a unit is not as assumed', async () => {
  using temporary = temporaryFolder();
  const root = temporary.path;
  const words = [
    written(root, goldenSnapshot()),
    '--script',
    '--data-dir',
    root,
    '--bump-revision',
    '0',
  ];
  const { stdout: script } = await drillHere(['restore', ...words]);
  const withSettings = (settings: string) => {
    written(root, settings, 'variables');
    written(root, `Environment=ETCD_DATA_DIR=/usual\nEnvironmentFile=-${root}/variables\n`, 'unit');
    return check(script, root);
  };
  expect(withSettings(`ETCD_DATA_DIR="${root}"\n# ETCD_WAL_DIR=/wal`)).toMatchObject({
    status: 0,
    stderr: '',
  });
  expect(withSettings('').stderr).toContain(`is not ${root}, or is missing`);
  expect(withSettings(`ETCD_DATA_DIR=${root}\nETCD_WAL_DIR=/wal`).stderr).toContain(
    'has --wal-dir',
  );
});

test.each([
  [
    ['x.db', '--on', 'a.yaml', '--member', 'm1=http://a:2380=/x'],
    '`--on` is for a restore of the whole cluster',
  ],
  [['x.db', '--on', 'a.yaml', '--token', 'x'], '`--token` needs `--member`'],
  [['x.db', '--on', 'a.yaml', '--prepare', 'y.db'], 'needs no cluster. Remove `--on`'],
  [['x.db', '--prepare', 'y.db', '--bump-revision', '0'], 'restore the backup as it is'],
  [['x.db', '--prepare', 'package.json'], 'package.json exists'],
  [['x.db', '--on', 'a.yaml', '--script', '--yes'], '`--script` prints the steps'],
  [['--undo'], '`--undo` needs `--on FILE`'],
  [['--on', 'a.yaml'], 'Name the backup, or its folder'],
])('refuses %j', async (words, message) => {
  expect(await drillHere(['restore', ...words])).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining(message),
  });
});

test('leaves OpenShift to its own script', async () => {
  using temporary = temporaryFolder();
  const snapshot = changed((database) => {
    for (let at = 0; (at = database.indexOf('/registry/', at)) >= 0;)
      database.write('/kubernetes.io/', at);
  }, ofKubeadm());
  expect((await drillHere(['restore', written(temporary.path, snapshot)])).stderr).toContain(
    'of OpenShift',
  );
});

// github.com/siderolabs/talos/issues/9075
test('a raw copy of a database of Talos is prepared for its own restore', async () => {
  using temporary = temporaryFolder();
  const [kubeadm, talos] = [
    '/registry/configmaps/kube-system/kubeadm-config',
    '/registry/clusterroles/system:talos-nodes',
  ];
  const snapshot = changed((database) => {
    for (let at = 0; (at = database.indexOf(kubeadm, at)) >= 0;) {
      database[at - 1] = talos.length;
      const rest = kubeadm.length - talos.length - 2;
      // The rest of the old key becomes an unknown field.
      database.write(`${talos}\x7a${String.fromCodePoint(rest)}`, at, 'latin1');
    }
  }, ofKubeadm());
  const raw = written(temporary.path, snapshot.subarray(0, -32), 'db');
  expect((await drillHere(['restore', raw, '--skip-hash-check'])).stderr).toMatch(
    /`talosctl bootstrap --recover-from`.*db --prepare restore.db --skip-hash-check`/s,
  );
});
