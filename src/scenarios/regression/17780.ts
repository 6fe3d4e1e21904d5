import {
  converges,
  crashInCompaction,
  durable,
  endWithDeletions,
  lightLoad,
  membersSurvive,
  scenario,
  smallCompactionBatches,
  triggered,
} from '../../index.ts';

export default scenario(
  {
    summary:
      'Kill a follower during a compaction that ends in deletions. Its revision must not decrease (etcd #17780).',
    matrix: { members: [3, 5, 7] },
    cluster: smallCompactionBatches,
    load: lightLoad,
    assertions: [triggered(), membersSurvive(), durable(), converges()],
  },
  async (stage) => {
    const { cluster, client, load, step } = stage;
    const etcd = client(await cluster.leader());
    await load.whileIdle(async () => {
      const revision = await step('Write keys, and delete them', () =>
        endWithDeletions(etcd, { prefix: 'drill/bug-17780/', count: 5 }),
      );
      await crashInCompaction(stage, revision);
    });
    await step('Keep writing', () => load.run('2s'));
  },
);
