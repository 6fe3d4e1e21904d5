import { catchUpBySnapshot, converges, durable, scenario, triggered } from '../../index.ts';

export default scenario(
  {
    summary:
      'Let a follower catch up from a snapshot. A watch on it must not go back in time (etcd #15271).',
    matrix: { members: [3, 5, 7] },
    cluster: { snapshotCount: 100 },
    load: { compaction: false },
    assertions: [triggered(), durable(), converges()],
  },
  async (stage) => {
    const { cluster, client, watch, load, step, random } = stage;
    const leader = await cluster.leader();
    const [follower = leader] = random.sample(cluster.except(leader), 1);
    using stream = watch(follower, { key: '\0', end: '\0', startRevision: 1 });
    await step('Watch from revision 1', async () => {
      const { revision } = await follower.admin.status();
      await stream.reaches(revision, '10s');
      await load.run('2s');
    });
    await catchUpBySnapshot(stage, follower);
    await step('Keep watching', async () => {
      await load.run('2s');
      const last = await client(leader).must({ kind: 'put', key: 'drill/bug-15271', value: 'end' });
      await stream.reaches(last.revision, '10s');
    });
  },
);
