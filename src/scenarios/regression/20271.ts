import {
  catchUpBySnapshot,
  converges,
  durable,
  membersSurvive,
  scenario,
  triggered,
  whenLogged,
  writeKeys,
} from '../../index.ts';

/** The follower indexes every key before it closes its old database. */
const keys = 5000;

export default scenario(
  {
    summary:
      'Defragment a follower while it applies a snapshot. It must still have its data after a restart (etcd #20271).',
    matrix: { members: [3, 5, 7] },
    cluster: { snapshotCount: 100 },
    load: { ratePerSecond: 200, compaction: false, defrag: false, watches: false },
    assertions: [triggered(), membersSurvive(), durable(), converges()],
  },
  async (stage) => {
    const { cluster, client, load, step, random } = stage;
    const leader = await cluster.leader();
    const [follower = leader] = random.sample(cluster.except(leader), 1);
    await step(`Write ${keys} keys`, () =>
      writeKeys(client(leader), { prefix: 'drill/bug-20271/', count: keys }),
    );
    const defragment = {
      title: `Defragment ${follower.name} while it applies the snapshot`,
      effect: 'a follower was defragmented while it applied a snapshot',
    };
    await whenLogged(stage, follower, 'applying snapshot', {
      cause: () => catchUpBySnapshot(stage, follower),
      act: () => step(defragment, () => follower.admin.defragment()),
    });
    await step(`Restart ${follower.name}`, async () => {
      await follower.restart();
      await load.run('2s');
    });
  },
);
