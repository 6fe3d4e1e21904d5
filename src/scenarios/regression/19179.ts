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

const prefix = 'drill/bug-19179/';

export default scenario(
  {
    summary:
      'Kill a follower during a compaction to a deletion. A watch from that revision must still deliver the deletion (etcd #19179).',
    matrix: { members: [3, 5, 7] },
    cluster: smallCompactionBatches,
    load: lightLoad,
    assertions: [triggered(), membersSurvive(), durable(), converges()],
  },
  async (stage) => {
    const { cluster, client, load, watch, step } = stage;
    const etcd = client(await cluster.leader());
    const revision = await step('Write a key, and delete it', () =>
      endWithDeletions(etcd, { prefix, count: 1 }),
    );
    const follower = await crashInCompaction(stage, revision);
    await step(`Watch from the deletion on ${follower.name}`, async () => {
      // The resumed compaction must reach the deletion first.
      await load.run('1s');
      using stream = watch(follower, { key: prefix, end: `${prefix}~`, startRevision: revision });
      await stream.created();
      const last = await etcd.must({ kind: 'put', key: `${prefix}last`, value: 'last' });
      await stream.reaches(last.revision, '10s');
    });
  },
);
