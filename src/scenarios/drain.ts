import {
  choice,
  duration,
  evict,
  fullHealth,
  membersSurvive,
  recover,
  scenario,
  sound,
  writeGapWithin,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Evict the pods one after another, as when their nodes are drained. Writes continue. Members that are no pods are stopped and started.',
    teaches:
      'A drain does not know which member leads, or whether the one before has caught up. Only a disruption budget and a readiness probe keep it from evicting the next pod too early: with two of three members away, the cluster accepts no writes.',
    external: [evict],
    matrix: { members: [3, 5, 7] },
    parameters: {
      order: choice(['one-by-one', 'at-once'], 'one-by-one', 'how members are evicted'),
      away: duration('5s', 'how long a member that is no pod stays down'),
    },
    short: { away: '3s' },
    control: {
      set: { order: 'at-once' },
      violates: ['write-gap-within'],
      because: 'the cluster accepts no writes while all members are away',
    },
    load: { defrag: false },
    assertions: [membersSurvive(), writeGapWithin('3s', { during: 'drain' }), ...sound()],
  },
  async (stage) => {
    const { cluster, load, step, parameters } = stage;
    const { members } = cluster;
    const rounds = parameters.order === 'at-once' ? [members] : members.map((member) => [member]);
    for (const evicted of rounds) {
      const title = `Evict ${evicted.map(({ name }) => name).join(', ')}`;
      await step({ id: 'drain', title, effect: 'members were evicted' }, async () => {
        await using eviction = await cluster.inject(evict(evicted));
        await load.run(parameters.away);
        await eviction.heal();
        await fullHealth(stage);
      });
    }
    await recover(stage);
  },
);
