import {
  choice,
  converges,
  diskStall,
  durable,
  duration,
  integer,
  pause,
  requireMajorityWithoutOne,
  scenario,
  triggered,
} from '../../index.ts';

const leaseCount = 40;
const diskBytes = 400 * 1024 * 1024;

export default scenario(
  {
    summary:
      "Stall the leader's disk for longer than the TTL of leases. When it responds again, the old leader must not revoke leases that were kept alive (etcd #15247).",
    elects: true,
    matrix: { members: [3, 5, 7] },
    parameters: {
      stalls: choice(['disk', 'process'], 'disk', 'what to stall: the disk of the leader, or etcd'),
      rounds: integer({ min: 1, max: 50 }, 3, 'how often to stall the current leader'),
      ttl: duration('3s', 'TTL of the leases'),
    },
    cluster: { disks: { data: diskBytes } },
    assertions: [triggered(), durable(), converges()],
  },
  async ({ cluster, leases, load, step, trigger, nowMs, parameters: { stalls, rounds, ttl } }) => {
    requireMajorityWithoutOne(cluster);
    for (let round = 1; round <= rounds; round += 1) {
      const leader = await cluster.leader();
      await step(
        `Stall the ${stalls} of ${leader.name} for longer than the lease TTL, round ${round}`,
        async () => {
          await using kept = await leases(cluster.except(leader), { count: leaseCount, ttl });
          const stall = stalls === 'disk' ? diskStall(leader) : pause([leader]);
          await using stalled = await cluster.inject(stall);
          const next = await cluster.elects({ other: leader, within: '10s' });
          const electedMs = nowMs();
          await load.run(ttl + 2000);
          const renewed = kept.renewedSince(electedMs);
          trigger(
            renewed === leaseCount,
            `${renewed} of ${leaseCount} leases were kept alive under leader ${next.name} while the ${stalls} of ${leader.name} was stalled`,
          );
          await stalled.heal();
          await load.run('2s');
        },
      );
    }
  },
);
