import {
  converges,
  deleteAndRewrite,
  durable,
  membersSurvive,
  scenario,
  triggered,
} from '../../index.ts';

/** The transaction deletes every later key, so this one sorts after those of the load. */
const key = 'drill/zz-bug-22376';

export default scenario(
  {
    summary:
      'Compact to a transaction that deletes a key and writes it again. The key must survive (etcd #22376).',
    elects: true,
    matrix: { members: [3, 5, 7] },
    // A watch from the compacted revision would meet another bug in the releases without this one.
    load: { compaction: false, watches: false },
    assertions: [triggered(), membersSurvive(), durable(), converges()],
  },
  async ({ cluster, client, load, step, trigger }) => {
    const etcd = client(await cluster.leader());
    const title = 'Delete a key and write it again, and compact to that transaction';
    await step({ title, effect: 'the keyspace was compacted to a rewritten key' }, async () => {
      await etcd.must({ kind: 'put', key, value: 'deleted' });
      const revision = await deleteAndRewrite(etcd, { key, value: 'written again' });
      await etcd.must({ kind: 'compact', revision });
      // This key never existed, so the read is safe on a member that has lost the other one.
      const past = await etcd.perform({
        kind: 'range',
        key: `${key}/none`,
        revision: revision - 1,
      });
      const isCompacted = past.status === 'failed';
      trigger(
        isCompacted,
        `${etcd.member} has ${isCompacted ? '' : 'not '}compacted to revision ${revision}, which rewrote a key`,
      );
    });
    // Until its restart, a member that has lost the key crashes when the key is read.
    await step('Restart all members', async () => {
      await load.run('1s');
      await Promise.all(cluster.members.map((member) => member.kill()));
      await Promise.all(cluster.members.map((member) => member.start()));
      await cluster.converges({ within: '30s' });
    });
  },
);
