import { expect, test } from 'vitest';
import { parse } from 'yaml';
import {
  describeSettings,
  type MemberDescription,
} from '../../../src/cluster/external/describe/description.ts';
import { type EtcdInvocation, withFlags } from '../../../src/etcd/settings.ts';
import { joiningPod } from '../../../src/repair/replace/join-pod.ts';
import { joinSettingsOf } from '../../../src/repair/replace/join-settings.ts';

const others = [
  { id: '2a', name: 'm2', peerUrls: ['http://m2:2380'], clientUrls: [], isLearner: false },
];
const settingsOf = (invocation: EtcdInvocation, kind = 'container') =>
  joinSettingsOf(
    {
      ...describeSettings(invocation, (path) => path),
      runner: { kind },
    } as unknown as MemberDescription,
    others,
  );
const own = ['--name=m 1', '--initial-advertise-peer-urls=http://m1:2380'];
const peers = 'm2=http://m2:2380,m 1=http://m1:2380';
const joining = [`ETCD_INITIAL_CLUSTER=${peers}`, 'ETCD_INITIAL_CLUSTER_STATE=existing'];

test('replaces only how the member finds its cluster, and leaves out passwords', () => {
  const { command } = withFlags([
    ...own,
    '--initial-cluster-state',
    'new',
    '--pre-vote',
    '--discovery-srv=x',
  ]);
  const environment = [
    'ETCD_INITIAL_CLUSTER=old',
    'ETCD_DISCOVERY=x',
    'ETCD_ROOT_PASSWORD=x',
    'ETCD_DATA_DIR=/d',
  ];
  expect(settingsOf({ command, environment, isLiteral: true })).toEqual({
    command: ['etcd', ...own, '--pre-vote'],
    environment: ['ETCD_DISCOVERY=', 'ETCD_DATA_DIR=/d', ...joining],
  });
});

test('starts etcd without the shell in front of it', () => {
  const script = 'exec /opt/etcd --name m1 --initial-advertise-peer-urls http://$HOST:2380';
  expect(settingsOf({ command: ['sh', '-c', script], environment: ['HOST=m1'] }).command).toEqual([
    '/opt/etcd',
    '--name=m1',
    own[1],
  ]);
});

const variables = ['NAME=m1', 'DATA_DIR=/d', 'INITIAL_ADVERTISE_PEER_URLS=https://m1:2380'].map(
  (each) => `ETCD_${each}`,
);

test.for([
  ['GOMAXPROCS=$(nproc) /usr/bin/etcd', '/usr/bin/etcd'],
  ['/start.sh', 'etcd'],
] as const)('the options of the shell that runs %s are no flags of etcd', ([script, program]) => {
  const invocation = { command: ['bash', '-ec', script], environment: variables };
  expect(settingsOf(invocation).command).toEqual([program]);
});

test.for([
  [['/start.sh'], [], '`--listen-peer-urls`'],
  [['/start.sh'], ['ETCD_LISTEN_PEER_URLS=x', 'ETCD_LISTEN_CLIENT_URLS=x'], '`--peer-cert-file`'],
  [
    ['etcd', '--listen-peer-urls=https://$(ip):2380'],
    [],
    '`--listen-peer-urls` with which m1 starts, because a shell computes it',
  ],
  [['etcd'], ['ETCD_LISTEN_PEER_URLS=https://$IP:2380'], '`--listen-peer-urls`'],
] as const)('refuses a stopped unit with %j and %j', ([command, more, setting]) => {
  const isGuess = command[0] !== 'etcd';
  const invocation = { command, environment: [...variables, ...more], isGuess };
  expect(() => settingsOf(invocation, 'unit')).toThrow(`drill cannot tell the ${setting}`);
});

test('copies a configuration file to the data folder', () => {
  const kept = { name: 'm 1', 'data-dir': '/d', 'initial-advertise-peer-urls': 'http://m1:2380' };
  const file = { ...kept, 'initial-cluster-state': 'new', discovery: 'x' };
  const settings = settingsOf({ ...withFlags(['--config-file=/e.yaml']), file });
  expect(settings.environment).toEqual(['ETCD_CONFIG_FILE=/d/drill-join.yaml']);
  expect(parse(settings.file ?? '')).toEqual({
    ...kept,
    'initial-cluster': peers,
    'initial-cluster-state': 'existing',
  });
});

test.for([
  [withFlags([...own, '--force-new-cluster']), 'would leave the cluster at its next start'],
  [withFlags(['--name=m1']), 'cannot tell the `--initial-advertise-peer-urls`'],
  [{ ...withFlags(own), isGuess: true }, 'cannot tell the `--data-dir`'],
  [
    { command: ['sh', '-c', `etcd --name $HOST ${own[1]}`], environment: [] },
    'cannot tell the name',
  ],
] as const)('refuses %j', ([invocation, why]) => {
  expect(() => settingsOf(invocation)).toThrow(why);
});

test('the pod that joins has the volumes of the member, but not its probes or labels', () => {
  const spec = { hostNetwork: true, volumes: [{ name: 'data' }] };
  const etcd = { name: 'etcd', image: 'etcd:3', volumeMounts: [{ name: 'data' }] };
  const manifest = JSON.stringify({
    kind: 'Pod',
    metadata: { name: 'etcd', namespace: 'kube-system', labels: { component: 'etcd' } },
    spec: {
      ...spec,
      containers: [{ ...etcd, command: ['etcd'], args: ['--old'], startupProbe: {} }],
    },
  });
  expect(
    parse(joiningPod(manifest, 'join', { command: ['etcd', '--new'], environment: ['A=b=c'] })),
  ).toEqual({
    kind: 'Pod',
    metadata: { name: 'join', namespace: 'kube-system' },
    spec: {
      ...spec,
      containers: [{ ...etcd, command: ['etcd', '--new'], env: [{ name: 'A', value: 'b=c' }] }],
    },
  });
});

test('takes no flags of what a script runs before the real etcd', () => {
  const script = 'etcd &\nuntil grep -qE ready log; do sleep 1; done\nexec etcd --pre-vote\n';
  const environment = [
    'ETCD_NAME=m1',
    'ETCD_DATA_DIR=/data',
    'ETCD_INITIAL_ADVERTISE_PEER_URLS=http://m1:2380',
  ];
  const { command } = settingsOf({ command: [script], environment, isGuess: true });
  expect(command).toEqual(['etcd', '--pre-vote']);
});
