import { choice, elects, partition, ridesOut, scenario } from 'etcd-drill';

export default scenario(
  {
    summary: 'Cut off one follower. Clients must not notice.',
    matrix: { members: [3, 5] },
    parameters: { scope: choice(['peer', 'all'], 'peer', 'which packets are dropped') },
    cluster: { electionMs: 1000 },
    load: { clients: 10 },
    assertions: [elects(), ...ridesOut({ within: '2s', writes: 500, hold: '10s' })],
  },
  async ({ cluster, load, step, parameters }) => {
    const leader = await cluster.leader();
    const [follower] = cluster.except(leader);
    if (!follower) throw new Error('The cluster has no follower.');
    await step(`Cut off ${follower.name}`, async () => {
      await using _ = await cluster.inject(
        partition([follower], cluster.except(follower), { scope: parameters.scope }),
      );
      await load.run('10s');
    });
    await step('Recover', () => cluster.converges({ within: '15s' }));
  },
);
