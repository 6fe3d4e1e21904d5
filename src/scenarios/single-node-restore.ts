import {
  choice,
  dataLoss,
  fullServiceWithin,
  keepsQuorum,
  rebuildMember,
  requireMajorityWithoutOne,
  ridesOut,
  scenario,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Lose the disk of one member. It is removed, wiped and added again as a learner, while the cluster keeps serving.',
    teaches:
      'A member that lost its data has lost its votes and acknowledged entries, so etcd does not start it under its old identity. Remove it (the other members need a quorum), add it again as a learner, which does not count until it has caught up, then promote it. You need no backup as long as a majority is running. Meanwhile clients may connect to the learner, which rejects everything except serializable reads: a stock client that stays connected to it fails for seconds.',
    elects: true,
    matrix: { members: [3, 5, 7] },
    parameters: {
      target: choice(['follower', 'leader'], 'follower', 'which member loses its disk'),
      way: choice(
        ['learner', 'restart-empty'],
        'learner',
        'add it again as a learner, or just restart it with an empty disk',
      ),
    },
    short: {},
    control: {
      set: { way: 'restart-empty' },
      violates: ['timeline', 'converges', 'full-service-within'],
      because: 'etcd does not start a known member that has lost its data',
    },
    assertions: [
      fullServiceWithin('30s'),
      keepsQuorum(),
      ...ridesOut({ within: '4200ms', writes: 100, hold: '2s' }),
    ],
  },
  async (stage) => {
    const { cluster, load, step, recovery, nowMs, random, parameters } = stage;
    requireMajorityWithoutOne(cluster);
    const leader = await cluster.leader();
    const [follower = leader] = random.sample(cluster.except(leader), 1);
    const victim = parameters.target === 'leader' ? leader : follower;
    const { name } = victim;
    const lostMs = nowMs();
    await using _ = await cluster.inject(dataLoss([victim]));
    await step(`Write without ${name}`, () => load.run('2s'));
    await recovery(`Rebuild ${name}`, lostMs, async (phase) => {
      if (parameters.way === 'learner') await rebuildMember({ ...stage, step: phase }, victim);
      // The mistake of an operator who overlooks that the disk is empty.
      else await phase('restart', () => victim.restart());
      await phase('full health', () => cluster.converges({ within: '15s' }));
    });
    await step('Keep writing', () => load.run('3s'));
  },
);
