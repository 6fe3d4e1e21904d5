import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { Cluster } from '../../src/cluster/cluster.ts';
import type { ClusterSpecInput } from '../../src/cluster/spec.ts';
import { machineOf } from '../../src/cluster/external/machines.ts';
import { activityBetween } from '../../src/diagnosis/activity.ts';
import { diagnose, type RuleName } from '../../src/diagnosis/diagnose.ts';
import { readCluster } from '../../src/diagnosis/read-cluster.ts';
import { readMetrics } from '../../src/etcd/read-metrics.ts';
import { zones } from '../../src/faults/network/zones.ts';
import { clockSkew } from '../../src/faults/time/clock-skew.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { startMembers } from '../fixtures/docker/members.ts';
import { until } from '../fixtures/until.ts';

/** A cluster without TLS and users that nobody backs up. */
const usual: readonly RuleName[] = ['tls', 'authentication'];
const watchMs = 40_000;

interface Case {
  readonly finds: readonly RuleName[];
  readonly spec?: ClusterSpecInput;
  readonly etcd?: string;
  /** Breaks the cluster before it is read. */
  readonly before?: (cluster: Cluster) => Promise<unknown>;
  /** Happens while it is watched. */
  readonly during?: (cluster: Cluster) => Promise<unknown>;
}

async function findings(
  cluster: Cluster,
  { before, during }: Pick<Case, 'before' | 'during'>,
): Promise<ReturnType<typeof diagnose>['findings']> {
  await before?.(cluster);
  const containers = new Map(
    cluster.members.map(({ clientAddress, etcdContainer }) => [clientAddress, etcdContainer]),
  );
  const [{ state }] = await Promise.all([
    readCluster(
      cluster.members.map(({ client }) => client.target),
      {
        watchMs: during ? watchMs : 0,
        machineOf: (address, info) =>
          machineOf({ target: { member: '', address }, container: containers.get(address) }, info),
      },
    ),
    during?.(cluster),
  ]);
  return diagnose(state).findings;
}

/** Writes this many keys of this size, 50 at a time. */
async function write({ members }: Cluster, keys: number, bytes: number): Promise<void> {
  const [client] = members.map((member) => member.client);
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < keys) {
      const put = { kind: 'put', key: `key${next++}`, value: 'x'.repeat(bytes) } as const;
      await client?.perform(put, { deadlineMs: 10_000 });
    }
  };
  await Promise.all(Array.from({ length: 50 }, work));
}

async function restartInTurn({ members }: Cluster): Promise<void> {
  for (const member of members) {
    await pause(5000); // until it is watched
    await member.stop();
    await member.start();
    await until('the member to answer', 60_000, () => member.admin.status());
  }
}

const mebibyte = 2 ** 20;

test.each<Case>([
  // Twice as much is growth that nothing compacts.
  { finds: [], during: (cluster) => write(cluster, 1000, 100) },
  { finds: ['restarts', 'restarts', 'restarts'], during: restartInTurn },
  { finds: ['known-flaws'], etcd: '3.5.16' },
  { finds: ['voters'], spec: { members: 2 } },
  { finds: ['never-started'], before: (cluster) => cluster.add({ learner: true, start: false }) },
  {
    finds: ['learner'],
    before: async (cluster) => {
      await cluster.add({ learner: true });
      await until('the learner to publish its name', 30_000, async () => {
        const listed = await cluster.member('m1').admin.memberList({});
        return listed.every(({ name }) => name !== '') || undefined;
      });
    },
  },
  {
    finds: ['own-cluster'],
    spec: { members: 1 },
    before: async (cluster) => {
      await cluster.add();
      await cluster.add();
      await pause(3000); // until it has published its name
    },
  },
  {
    finds: ['never-started', 'shared-host'],
    before: async ({ member }) => {
      const { admin, address } = member('m1');
      await pause(6000); // etcd adds members only 5 s after all are connected
      await admin.memberAdd({ peerUrls: [`http://${address}:2390`], learner: true });
    },
  },
  {
    finds: ['certificates', 'certificates'], // for clients and for other members
    spec: { tls: true },
    before: async ({ authority, member }) => {
      authority?.expireAt(new Date(Date.now() + 5 * 86_400_000));
      await member('m2').renewCertificates();
    },
  },
  {
    finds: ['unhealthy-member'],
    before: (cluster) => cluster.member('m2').stop(),
  },
  { finds: ['no-fsync', 'no-fsync', 'no-fsync'], spec: { extraFlags: ['--unsafe-no-fsync'] } },
  {
    finds: ['space'],
    spec: { quotaBytes: 64 * mebibyte },
    before: async (cluster) => {
      await write(cluster, 55, mebibyte);
      // etcd acknowledges writes before they are in its database.
      await until('the database to grow', 10_000, async () => {
        const { dbSizeBytes } = await cluster.member('m1').admin.status(3000);
        return dbSizeBytes >= 55 * mebibyte || undefined;
      });
    },
  },
  {
    finds: ['active-alarm'],
    spec: { quotaBytes: 16 * mebibyte },
    before: (cluster) => write(cluster, 40, mebibyte),
  },
  {
    finds: ['growth'],
    during: async (cluster) => {
      await pause(5000); // until it is watched
      await write(cluster, 60, mebibyte);
    },
  },
  {
    finds: ['clocks'],
    before: (cluster) =>
      cluster.inject(clockSkew(cluster.member('m2'), { by: '1m' }), { untilEnd: true }),
  },
  {
    finds: ['compaction'],
    before: async (cluster) => {
      await write(cluster, 10_100, 10);
      for (const member of cluster.members)
        await cluster.inject(clockSkew(member, { by: '2h' }), { untilEnd: true });
    },
  },
  {
    finds: ['timeouts'],
    spec: { zones: ['a', 'b', 'c'] },
    before: ({ members, inject }) => inject(zones(members, { rtt: '250ms' }), { untilEnd: true }),
    during: (cluster) => write(cluster, 200, 10),
  },
])('finds $finds', { timeout: 180_000 }, async ({ finds, spec, etcd, ...broken }) => {
  await using started = await startMembers(spec, { name: 'diagnose', ...(etcd && { etcd }) });
  const found = await findings(started.cluster, broken);
  const rules = found.map(({ rule }) => rule).filter((rule) => !usual.includes(rule));
  expect(rules, JSON.stringify(found)).toEqual(finds);
});

test('the commands against a full database make room', { timeout: 180_000 }, async () => {
  const spec = { quotaBytes: 16 * mebibyte };
  await using started = await startMembers(spec, { name: 'diagnose' });
  const { cluster } = started;
  const before = async (): Promise<void> => {
    // Old revisions of the same keys.
    for (let round = 0; round < 5; round++) await write(cluster, 5, mebibyte);
  };
  const [alarm] = await findings(cluster, { before });
  expect(alarm?.rule).toBe('active-alarm');
  const m1 = cluster.member('m1');
  for (const command of alarm?.commands ?? []) {
    // The ports of this machine do not exist inside a container.
    const inside = cluster.members.reduce(
      (text, { clientAddress, address }) => text.replace(clientAddress, `${address}:2379`),
      command,
    );
    await docker(['exec', m1.etcdContainer, ...inside.split(' ')]);
  }
  const left = (await findings(cluster, {})).map(({ rule }) => rule);
  expect(left).toEqual(usual);
});

// How long it takes decides whether it is a finding.
test('sees a defragmentation, and how long it took', { timeout: 180_000 }, async () => {
  await using started = await startMembers({ members: 1 }, { name: 'diagnose' });
  const { client, admin } = started.cluster.member('m1');
  const before = await readMetrics(client.target);
  await admin.defragment();
  const after = await readMetrics(client.target);
  const activity = before && after && activityBetween(before, after, []);
  expect(activity?.defragmentations).toBe(1);
  expect(activity?.defragmentedMs).toBeGreaterThan(0);
});
