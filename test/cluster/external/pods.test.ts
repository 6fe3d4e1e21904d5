import { describe, expect, test } from 'vitest';
import { parseClusterFile } from '../../../src/cluster/external/cluster-file.ts';
import { findEtcdContainer } from '../../../src/cluster/external/pods/etcd-container.ts';
import { hasNoData, loggedStart } from '../../../src/cluster/external/pods/logged-start.ts';
import type { Container, Pod, StatefulSet } from '../../../src/cluster/external/pods/objects.ts';
import { filesOf } from '../../../src/cluster/external/pods/pod-files.ts';
import { readVariables } from '../../../src/cluster/external/pods/pod-variables.ts';
import type { EtcdPod } from '../../../src/cluster/external/pods/read-pod.ts';
import { hasPendingUpdate } from '../../../src/cluster/external/pods/stateful-set.ts';
import { whyNotSurvive } from '../../../src/cluster/external/pods/would-lose.ts';
import { withFlags } from '../../../src/etcd/settings.ts';
import { temporaryFolder, written } from '../../fixtures/snapshots.ts';

const container: Container = {
  name: 'etcd',
  image: 'etcd',
  volumeMounts: [
    { name: 'claim', mountPath: '/data' },
    { name: 'scratch', mountPath: '/data/tmp' },
    { name: 'tls', mountPath: '/tls/' },
  ],
};
const owner = { kind: 'StatefulSet', name: 'etcd', controller: true };
const pod: Pod = {
  metadata: { name: 'etcd-0', uid: '1', labels: { 'a.b/zone': 'west' }, ownerReferences: [owner] },
  spec: {
    containers: [container],
    volumes: [
      { name: 'claim', persistentVolumeClaim: {} },
      { name: 'scratch' },
      {
        name: 'tls',
        projected: { sources: [{ secret: { name: 'a', items: [{ key: 'k', path: 'ca.pem' }] } }] },
      },
    ],
  },
  status: {},
};
const readKeys = async (resource: string) =>
  resource === 'secrets/a' ? { k: Buffer.from('secret'), other: Buffer.from('x') } : undefined;

describe('a pod is not ended', () => {
  const why = (flags: string[], changes: Partial<EtcdPod> = {}) =>
    whyNotSurvive({
      pod,
      container,
      variables: new Map(),
      invocation: withFlags(flags),
      ...changes,
    } as EtcdPod);
  const claimed = ['--data-dir=/data/etcd'];

  test('unless a claim has its data', async () => {
    expect(await why(claimed)).toBeUndefined();
  });

  test.for([
    [['--data-dir=/data/tmp/etcd']],
    [['--data-dir=/database']],
    [[...claimed, '--wal-dir=/wal']],
    [[]],
  ])('with %j', async ([flags = []]) => {
    expect(await why(flags)).toContain('no persistent volume claim');
  });

  test('if its script may restore it', async () => {
    const variables = new Map([['ETCD_DISASTER_RECOVERY', 'yes']]);
    expect(await why(claimed, { variables })).toContain('disasterRecovery');
  });

  test('without a StatefulSet', async () => {
    const bare = { ...pod, metadata: { name: 'etcd-0', uid: '1' } };
    expect(await why(claimed, { pod: bare })).toContain('no StatefulSet');
  });

  test('if a script chooses the folder', async () => {
    const invocation = {
      command: ['sh', '-c', 'etcd --data-dir $DIR'],
      environment: [],
      isGuess: true,
    };
    expect(await why([], { invocation })).toContain('cannot tell');
  });
});

test('variables are expanded in their order, and one that cannot be read is noticed', async () => {
  const env = [
    { name: 'ZONE', valueFrom: { fieldRef: { fieldPath: "metadata.labels['a.b/zone']" } } },
    { name: 'A', value: '$(ZONE) $$(ZONE) $(LATER) $(S_k)' },
    { name: 'LATER', value: 'x' },
  ];
  const envFrom = [{ prefix: 'S_', secretRef: { name: 'a' } }];
  const read = await readVariables(pod, { ...container, env, envFrom }, readKeys);
  expect([read.values.get('A'), read.isPartial]).toEqual(['west $(ZONE) $(LATER) secret', false]);
  const closed = [{ name: 'ETCD_NAME', valueFrom: { secretKeyRef: { name: 'b', key: 'k' } } }];
  expect((await readVariables(pod, { ...container, env: closed }, readKeys)).isPartial).toBe(true);
});

test('only the listed keys of a Secret are files', async () => {
  const files = ['/tls/ca.pem', '/tls/other', '/data/ca.pem'].map(
    filesOf(pod, container, new Map(), readKeys),
  );
  expect((await Promise.all(files)).map((content) => content?.toString())).toEqual([
    'secret',
    undefined,
    undefined,
  ]);
});

test.for([
  ['old', 0, true],
  ['new', 0, false],
  ['old', 2, false],
] as const)(
  'a pod of the %s revision, with the partition %i, would change: %s',
  ([revision, partition, changes]) => {
    const set: StatefulSet = {
      metadata: { name: 'etcd', uid: '2' },
      spec: {
        replicas: 3,
        podManagementPolicy: 'Parallel',
        updateStrategy: { rollingUpdate: { partition } },
      },
      status: { updateRevision: 'new' },
    };
    const metadata = { name: 'etcd-1', uid: '1', labels: { 'controller-revision-hash': revision } };
    expect(hasPendingUpdate(set, { ...pod, metadata })).toBe(changes);
  },
);

test('an exporter is not taken for etcd', () => {
  const exporter = { name: 'etcd-exporter', image: 'etcd-exporter:1', args: ['--host', 'etcd'] };
  const store = { name: 'store', image: 'registry/bitnami/etcd:3.5.21' };
  const found = (...containers: Container[]) => findEtcdContainer({ ...pod, spec: { containers } });
  expect([found(exporter, store), found(exporter)]).toEqual([store, undefined]);
});

test('the log tells how etcd was started, and whether it has data', () => {
  const lines = [
    'a script',
    { 'variable-name': 'ETCD_NAME', 'variable-value': 'etcd-0' },
    { args: ['etcd', '--data-dir', '/data'] },
    { 'member-initialized': false },
  ].map((line) => JSON.stringify(line));
  expect(loggedStart(lines)).toEqual({
    command: ['etcd', '--data-dir', '/data'],
    environment: ['ETCD_NAME=etcd-0'],
    isLiteral: true,
  });
  expect(loggedStart(lines.slice(3))).toBeUndefined();
  expect(loggedStart(['{"args":["etcd"]}'])).toBeUndefined();
  expect([lines, [...lines, '{"local-member-id":"1"}'], []].map(hasNoData)).toEqual([
    true,
    false,
    false,
  ]);
});

test.for([
  'members: [{ pod: etcd-0 }]',
  'kubernetes: { namespace: a }\nmembers: [{ container: m1 }]',
])('a cluster file has only pods, or none: %s', (text) => {
  using folder = temporaryFolder();
  expect(() => parseClusterFile(written(folder.path, text, 'a.yaml'))).toThrow(
    'every member has only a `pod`',
  );
});
