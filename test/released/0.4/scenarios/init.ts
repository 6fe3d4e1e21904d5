import { elects, partition, ridesOut, scenario } from 'etcd-drill';

export default scenario(
  {
    summary: 'Cut off one follower. Clients must not notice.',
    assertions: [elects(), ...ridesOut({ within: '2s', writes: 100, hold: '4s' })],
  },
  async ({ cluster, load, step, random }) => {
    const leader = await cluster.leader();
    const [follower] = random.sample(cluster.except(leader), 1);
    if (!follower) throw new Error('The cluster has no follower.');
    await step(`Cut off ${follower.name}`, async () => {
      // The fault is reverted at the end of this block.
      await using _ = await cluster.inject(partition([follower], cluster.except(follower)));
      await load.run('5s');
    });
    await step('Recover', () => cluster.converges({ within: '15s' }));
  },
);
