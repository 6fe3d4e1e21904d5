import { elects, kill, ridesOut, scenario } from 'etcd-drill';

export default scenario(
  { summary: 'Kill the leader.', assertions: [elects(), ...ridesOut({ within: '10s' })] },
  async ({ cluster, load }) => {
    {
      await using _ = await cluster.inject(kill([await cluster.leader()]));
      await load.run('10s');
    }
    await cluster.converges({ within: '15s' });
  },
);
