import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { loginOf } from '../../src/cli/diagnose/login.ts';
import { directCluster } from '../../src/cli/on/direct-cluster.ts';
import { fileForRepairs } from '../../src/cli/on/file-for-repairs.ts';
import { readNamed } from '../../src/cli/on/read-named.ts';
import { drillCommand, etcdctl } from '../../src/diagnosis/commands.ts';
import type { Diagnosis } from '../../src/diagnosis/diagnose.ts';
import { recorded } from '../explain/recorded.ts';
import { member } from '../fixtures/cluster-state.ts';
import { drill, drillHere } from '../fixtures/drill.ts';
import { startFakePods } from '../fixtures/fake-pods.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

const folder = temporaryFolder();
afterAll(() => folder[Symbol.dispose]());

test.for([
  ['ssh:etcd-1,etcd-2/2379', { kind: 'ssh', where: 'etcd-1,etcd-2/2379' }],
  ['ssh://root@etcd-1:2222', { kind: 'ssh', where: 'ssh://root@etcd-1:2222' }],
  ['compose:shop', { kind: 'compose', where: 'shop' }],
  ['docker:a,b', { kind: 'docker', where: 'a,b' }],
  ['k8s:shop/etcd', { kind: 'k8s', where: 'shop/etcd' }],
  ['prod.yaml', undefined],
  ['./compose:shop', undefined],
] as const)('reads %s', ([name, expected]) => expect(directCluster(name)).toEqual(expected));

test.for([
  ['diagnose --on 127.0.0.1:2379', 'is a client port. Write `--endpoints 127.0.0.1:2379`'],
  ['diagnose --on etcd-1,etcd-2', 'There is no cluster file etcd-1,etcd-2. Name a file'],
  ['explain --on kube:shop/etcd', 'or k8s:NAMESPACE/STATEFULSET.'],
  ['diagnose --on docker:', '`docker:` names no cluster'],
  ['diagnose --on k8s:shop', '`k8s:shop`: expected k8s:NAMESPACE/STATEFULSET.'],
  ['diagnose --on compose:shop --context prod', '`--context` needs `k8s:NAMESPACE/STATEFULSET`'],
  ['attach compose:shop --label a=b', 'Name one cluster'],
])('refuses `%s`', async ([words = '', message = '']) => {
  const { exitCode, stderr } = await drillHere(words.split(' '));
  expect(stderr).toContain(message);
  expect(exitCode).toBe(3);
});

describe('repairs and faults', () => {
  test.for([
    'replace m3',
    'restore backups --yes',
    'restore --undo',
    'recover --prefix /app/ --revision 5 --yes',
    'run partition',
    'fault inject kill',
    'fault heal --all',
  ])('`%s` needs a file, and prints the command that saves it', async (words) => {
    const flags = Object.entries({ '--context': 'my prod', '--user': 'root' });
    const start = (on: string, given: typeof flags) =>
      drillHere([...words.split(' '), '--on', on, ...given.flat()]);
    const { exitCode, stderr } = await start('k8s:shop/etcd', flags);
    const [, save, again = ''] = stderr.split('\n');
    expect(save).toBe(
      "  drill attach k8s:shop/etcd --context 'my prod' --user root --save cluster.yaml",
    );
    expect(again).toMatch(
      /^Then run the command again with `--on cluster.yaml` instead of `--on k8s:shop\/etcd`, and without `--context`/,
    );
    expect(exitCode).toBe(3);

    // Whoever follows the advice gets as far as the files.
    vi.stubEnv('DRILL_PASSWORD', 'secret');
    onTestFinished(() => void vi.unstubAllEnvs());
    const kept = flags.filter(([name]) => !again.includes(`\`${name}\``));
    const followed = await start(written(folder.path, 'membres: []', 'cluster.yaml'), kept);
    expect(followed.stderr).toMatch(/cluster has no field `membres`|Could not open the snapshot/);
  });

  test('the refusal does not repeat a password in `--user`', async () => {
    const { stderr } = await drillHere('replace m3 --on ssh:a,b,c --user root:secret'.split(' '));
    expect(stderr).toContain('`--user root:…` contains a password');
    expect(stderr).not.toContain('secret');
  });

  test('a file with the name of a cluster opens, and advice names no file that exists', async () => {
    using cwd = temporaryFolder();
    written(cwd.path, 'membres: []', 'compose:shop');
    written(cwd.path, 'of another cluster', 'cluster.yaml');
    const replace = (on: string) => drill(['replace', 'm3', '--on', on], { cwd: cwd.path });
    const [file, direct] = await Promise.all([replace('compose:shop'), replace('compose:other')]);
    expect(file.stderr).toContain('compose:shop:1:1: cluster has no field `membres`');
    expect(direct.stderr).toContain('attach compose:other --save cluster-2.yaml');
  });

  const password = "it's $ecret";
  test.for([
    [{ user: 'root', 'password-file': written(folder.path, `${password}\n`, 'my password') }, {}],
    [{ user: 'root' }, { ETCDCTL_PASSWORD: password }],
    [{}, { ETCDCTL_USER: `root:${password}` }],
  ] as const)(
    'get the password from where it is, without showing it (%#)',
    async ([given, env]) => {
      const { saveCommands = [] } = fileForRepairs('docker:a', given, env);
      expect(saveCommands.join()).not.toContain('ecret');
      const script = `${saveCommands[1]}; printenv DRILL_PASSWORD`;
      expect((await execa('sh', ['-c', script], { env })).stdout).toBe(password);
    },
  );
});

test('commands that change nothing keep the name of the cluster, and etcdctl gets the files of the hosts', () => {
  const members = [{ ...member('m1'), endpoint: 'https://10.0.0.1:2379' }];
  const tls = { host: 'a', ca: '/etc/etcd/ca.pem' };
  const shell = { members, ...loginOf({ on: 'ssh:a,b', user: 'root' }, {}, tls) };
  expect(drillCommand(shell, ['backup'])).toBe('drill backup --on ssh:a,b --user root');
  expect(etcdctl(shell, ['defrag'])).toMatch(/--cacert \/etc\/etcd\/ca\.pem --user root$/);
});

describe('k8s:', () => {
  const on = ['--on', 'k8s:shop/etcd'];

  /** Makes the context of the fake the current one. */
  function useContext(context: string): void {
    const script = `#!/bin/sh\n[ "$1" != config ] || exec echo ${context}\nPATH=\${PATH#*:} exec kubectl "$@"\n`;
    writeFileSync(join(folder.path, 'kubectl'), script, { mode: 0o755 });
    vi.stubEnv('PATH', `${folder.path}:${process.env['PATH']}`);
    onTestFinished(() => void vi.unstubAllEnvs());
  }

  test('finds the pods, and keeps to the context in which it found them', async () => {
    await using pods = await startFakePods();
    useContext(pods.context);
    const { places, flags } = await readNamed({ on: 'k8s:shop/etcd' }, {});
    expect(places.map(({ pod }) => pod?.name)).toEqual(['etcd-0', 'etcd-1', 'etcd-2']);
    expect(flags.context).toBe(pods.context);
  });

  test('`diagnose` saves the file before it repairs', async () => {
    await using pods = await startFakePods({
      status: { state: { terminated: { exitCode: 1 } } },
      log: 'panic: walpb: crc mismatch\n',
    });
    useContext(pods.context);
    const { exitCode, stdout } = await drillHere(['diagnose', ...on, '--json']);
    expect((JSON.parse(stdout) as Diagnosis).findings.at(-1)?.commands).toEqual([
      `drill attach k8s:shop/etcd --context ${pods.context} --save cluster.yaml`,
      'drill rescue --on cluster.yaml --to backups',
      'drill restore backups --on cluster.yaml',
    ]);
    expect(stdout).not.toContain('drill diagnose');
    expect(exitCode).toBe(1);
  });

  test('so does `explain`', async () => {
    const log = Object.values(recorded('damaged-log')).flat().join('\n');
    await using pods = await startFakePods({ log });
    const more = ['--context', pods.context, '--since', '2020-01-01', '--output', folder.path];
    const { stdout } = await drillHere(['explain', ...on, ...more, '--json']);
    expect(stdout).toMatch(
      /`drill attach k8s:shop\/etcd --context \S+ --save cluster\.yaml`, then `drill replace m\d --on cluster\.yaml`/,
    );
  });
});
