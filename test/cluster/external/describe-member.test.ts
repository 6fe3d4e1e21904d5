import { expect, test } from 'vitest';
import { chooseMember } from '../../../src/cluster/external/describe/describe-member.ts';
import { describePods } from '../../../src/cluster/external/describe/describe-pods.ts';
import { describeUnits } from '../../../src/cluster/external/describe/describe-units.ts';

/** A host that prints these texts for scripts that contain these words. */
const hostWith = (answers: Record<string, string>) => async (script: string) =>
  Object.entries(answers).find(([word]) => script.includes(word))?.[1] ?? '';

const units = hostWith({
  'list-unit-files': 'etcd.service\netcd-backup.service\netcd-gateway.service\nevents.service\n',
  'cat etcd.service':
    'Environment=ETCD_NAME=%l\nWorkingDirectory=/data\nExecStart=/opt/etcd --cert-file a.pem',
  'cat etcd-backup': 'ExecStart=/usr/bin/etcdctl snapshot save /backup/etcd',
  'cat etcd-gateway': 'ExecStart=/usr/bin/etcd gateway start',
  'cat events': 'ExecStart=/usr/bin/etcd --listen-client-urls http://0.0.0.0:4002',
  uname: 'hostname h1.example\nbinds /disk:/data:rbind\nowner 104:106\n',
});

test('describes the stopped units that start a member', async () => {
  expect(await describeUnits(units, 'h1', [])).toMatchObject([
    {
      name: 'h1',
      dataFolder: '/disk/h1.etcd',
      logFolder: '/disk/h1.etcd/member/wal',
      tls: { 'cert-file': '/disk/a.pem' },
      program: '/opt/etcd',
      owner: '104:106',
      isRunning: false,
    },
    { runner: { unit: 'events.service' } },
  ]);
});

async function describeStopped(start: string) {
  const host = hostWith({
    'list-unit-files': 'etcd.service\n',
    'cat etcd.service': `EnvironmentFile=-/etc/etcd/etcd.conf\nExecStart=${start}`,
    'etcd.conf': 'ETCD_NAME="m 1"\nETCD_DATA_DIR="/var/lib/etcd/default.etcd"\n',
  });
  return (await describeUnits(host, 'h1', []))[0];
}

test.for([
  ['', []],
  [' --name=\\"${ETCD_NAME}\\"', ['--name=m 1']],
] as const)(
  'finds the etcd behind the shell of a stopped unit of RHEL%s',
  async ([text, flags]) => {
    const member = await describeStopped(`/bin/bash -c "GOMAXPROCS=$(nproc) /usr/bin/etcd${text}"`);
    expect(member).toMatchObject({
      name: 'm 1',
      dataFolder: '/var/lib/etcd/default.etcd',
      invocation: { command: ['/usr/bin/etcd', ...flags], isLiteral: true },
    });
  },
);

test.for([
  ['exec etcd --name $HOSTNAME', '$HOSTNAME'],
  ['ETCD_NAME=$(hostname -s) /usr/bin/etcd', '$(hostname -s)'],
] as const)('takes no name for granted that the shell computes: %s', async ([script, name]) => {
  const member = await describeStopped(`/bin/sh -c '${script}'`);
  expect(member?.name).toBe(name);
  expect(member?.invocation.isLiteral).toBeUndefined();
});

test('keeps a shell that does more than start etcd', async () => {
  const member = await describeStopped('/bin/sh -c ". /etc/more; exec etcd"');
  expect(member?.invocation).toMatchObject({
    command: ['/bin/sh', '-c', '. /etc/more; exec etcd'],
    isGuess: true,
  });
});

test('chooses among several by port or unit, and does not guess', async () => {
  const found = await describeUnits(units, 'h1', []);
  expect(
    ['2379', '4002', 'events'].map((which) => found.indexOf(chooseMember(found, 'h1', which))),
  ).toEqual([0, 1, 1]);
  expect(() => chooseMember(found, 'h1', undefined)).toThrow('cannot tell which etcd on h1');
  expect(() => chooseMember([], 'h1', undefined)).toThrow('No systemd unit or static pod on h1');
});

const podWith = (volume: string) =>
  hostWith({
    pod_folders: '/m/.stopped-by-drill.etcd.yaml\n/m/drill-join.yaml\n',
    cat: `spec:
  containers:
    - { image: etcd:3, command: [etcd, --name=$(N), --data-dir=/var/lib/etcd], env: [{ name: N, value: cp-1 }], volumeMounts: [{ name: d, mountPath: /var/lib }] }
  volumes: [{ name: d, ${volume} }]`,
  });

test('a unit that runs on the port of a static pod is not taken for the member', async () => {
  const [unit] = await describeUnits(units, 'h1', []);
  const [pod] = await describePods(podWith('hostPath: { path: /srv }'), 'h1', []);
  if (!unit || !pod) throw new Error('The host lacks a member');
  expect(() => chooseMember([{ ...unit, isRunning: true }, pod], 'h1', '2379')).toThrow(
    /etcd.service on h1 \(port 2379\), static pod etcd.yaml .* `systemctl mask --now UNIT`/,
  );
  expect(chooseMember([unit, { ...pod, isRunning: true }], 'h1', '2379').name).toBe('cp-1');
});

test('describes a static pod that drill has stopped, with the paths of its host', async () => {
  expect(await describePods(podWith('hostPath: { path: /srv }'), 'h1', [])).toMatchObject([
    {
      name: 'cp-1',
      dataFolder: '/srv/etcd',
      runner: { manifest: '/m/etcd.yaml', image: 'etcd:3' },
    },
  ]);
  await expect(describePods(podWith('emptyDir: {}'), 'h1', [])).rejects.toThrow(
    'not in a `hostPath` volume',
  );
});
