import {
  addLearner,
  choice,
  DrillError,
  duration,
  elects,
  integer,
  keepsQuorum,
  type Member,
  membersSurvive,
  quorum,
  recover,
  ridesOut,
  scenario,
  type Stage,
  stop,
  supports,
  writeGapWithin,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Add members under load, then remove them again, while other members are down for maintenance. Clients keep writing throughout.',
    teaches:
      'A member added as a learner cannot harm the quorum before it is promoted. Added as a voter it raises the majority at once: until it has started and caught up, the cluster tolerates one failure less. By default etcd accepts one learner at a time and adds a member only if a majority of the enlarged cluster has been connected for 5 s (older releases: all voters), so a change may have to wait for the one before it. When shrinking, remove followers, not the leader.',
    elects: true,
    matrix: { members: [3, 5] },
    parameters: {
      by: integer({ min: 1, max: 6 }, 4, 'number of members to add and remove'),
      as: choice(['learners', 'voters'], 'learners', 'how new members join'),
      hold: duration('5s', 'how long a minority is down while the first new member joins'),
    },
    short: { by: '2' },
    control: {
      set: { as: 'voters' },
      violates: ['keeps-quorum', 'write-gap-within'],
      because: 'a voter counts before it has started, so with a minority down the quorum is lost',
    },
    load: { defrag: false },
    assertions: ({ hold }) => [
      keepsQuorum(),
      writeGapWithin('4200ms', { during: 'resize' }),
      elects(),
      membersSurvive(),
      ...ridesOut({ within: '4200ms', writes: 100, hold }),
    ],
  },
  async (stage) => {
    const { cluster, load, step, random, parameters } = stage;
    const { by, as, hold } = parameters;
    if (
      as === 'learners' &&
      !cluster.voters().every(({ image }) => supports(image.version, 'learners'))
    )
      throw new DrillError('etcd 3.3 has no learners. Choose 3.4 or later with `--etcd`.');
    const size = cluster.members.length;
    const leader = await cluster.leader();
    const stopped = random.sample(cluster.except(leader), size - quorum(size));
    const maintenance = async (): Promise<void> => {
      // A cluster of one or two needs all its members.
      await using _ = stopped.length > 0 ? await cluster.inject(stop(stopped)) : undefined;
      await load.run(hold);
    };
    await step({ id: 'resize', title: `Resize to ${size + by} members` }, async () => {
      for (let added = 0; added < by; added += 1)
        await ways[as](stage, added === 0 ? maintenance : () => load.run('500ms'));
    });
    await step('Keep writing', () => load.run('2s'));
    await step({ id: 'resize', title: `Resize to ${size} members` }, async () => {
      for (let removed = 0; removed < by; removed += 1) {
        const [one] = random.sample(cluster.except(await cluster.leader()), 1);
        if (one) await step(`Remove ${one.name}`, () => cluster.remove(one));
      }
    });
    await recover(stage);
  },
);

const ways = {
  learners: (stage: Stage, meanwhile: () => Promise<void>) =>
    stage.step('Add a learner', () => addLearner(stage, meanwhile)),
  voters: (stage: Stage, meanwhile: () => Promise<void>) =>
    stage.step('Add a voter', () => addVoter(stage, meanwhile)),
};

async function addVoter({ cluster }: Stage, meanwhile: () => Promise<void>): Promise<Member> {
  const member = await cluster.add({ start: false });
  await meanwhile();
  await member.start();
  return member;
}
