import {
  converges,
  cutPower,
  durable,
  integer,
  membersSurvive,
  scenario,
  snapshotsReceived,
  survivesPowerCuts,
  triggered,
} from '../../index.ts';

export default scenario(
  {
    summary:
      'Cut the power while new members receive their first snapshot. They must come back with the data of the others (etcd #22340).',
    matrix: { members: [3, 5, 7] },
    parameters: {
      rounds: integer({ min: 1, max: 20 }, 6, 'how many members join, one after another'),
      cuts: integer({ min: 1, max: 100 }, 12, 'power cuts per round'),
    },
    cluster: { disks: { data: 400 * 1024 * 1024, cloneable: true } },
    assertions: [
      triggered(),
      membersSurvive(),
      survivesPowerCuts({ expected: true }),
      durable(),
      converges(),
    ],
  },
  async (stage) => {
    const { cluster, step, trigger, parameters } = stage;
    for (let round = 0; round < parameters.rounds; round += 1) {
      const member = await step('Add a learner', () =>
        cluster.add({ learner: true, start: false }),
      );
      await cutPower(stage, parameters.cuts, async () => {
        await member.start();
        await cluster.promote(member);
      });
      const snapshots = await snapshotsReceived(member);
      trigger(snapshots > 0, `${member.name} received ${snapshots > 0 ? 'a' : 'no'} snapshot`);
      await step(`Remove ${member.name}`, () => cluster.remove(member));
    }
  },
);
