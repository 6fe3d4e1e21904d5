import {
  addLearner,
  converges,
  durable,
  membersSurvive,
  requireWritten,
  scenario,
  snapshotsReceived,
  triggered,
  writeVersions,
} from '../../index.ts';

/** More than the 5,000 entries that a leader keeps for slow followers. */
const entries = 5500;
const valueBytes = 32;

export default scenario(
  {
    summary:
      'Add a member to a cluster with authentication. After its first snapshot it must execute the writes of every user (etcd #14571).',
    matrix: { members: [3, 5] },
    cluster: { auth: true, snapshotCount: 100 },
    // The load writes as a user other than root. A change of any user would hide the bug.
    load: { ratePerSecond: 200, users: false, compaction: false, defrag: false, watches: false },
    assertions: [triggered(), membersSurvive(), durable(), converges()],
  },
  async (stage) => {
    const { cluster, client, load, step, trigger } = stage;
    const etcd = client(await cluster.leader());
    await step('Write until a new member needs a snapshot', async () => {
      const totalBytes = entries * valueBytes;
      requireWritten(await writeVersions(etcd, { keys: 500, valueBytes, totalBytes, atATime: 64 }));
    });
    const member = await step({ title: 'Add a member', effect: 'a member was added' }, () =>
      addLearner(stage, async () => undefined),
    );
    const snapshots = await snapshotsReceived(member);
    trigger(snapshots > 0, `${member.name} received ${snapshots > 0 ? 'a' : 'no'} snapshot`);
    await step('Keep writing', () => load.run('2s'));
  },
);
