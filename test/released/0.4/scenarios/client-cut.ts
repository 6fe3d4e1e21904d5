import { clientCut, holdFaults, kill, scenario, sound } from 'etcd-drill';

export default scenario(
  {
    summary: 'Cut off the primary from its replica while etcd elects a leader.',
    application: '../applications/patroni.yaml',
    assertions: sound(),
  },
  async (stage) => {
    const { application, cluster } = stage;
    const cut = clientCut(application.client('primary'), application.clients);
    await holdFaults(stage, [cut, kill([await cluster.leader()])], { hold: '45s' });
  },
);
