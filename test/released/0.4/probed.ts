import { duration, holdFaults, pause, scenario, sound } from 'etcd-drill';

export default scenario(
  {
    summary: 'Pause a follower while an application is probed.',
    parameters: { hold: duration('1s', 'how long the follower is paused') },
    application: 'applications/shop.yaml',
    load: { clients: 2, ratePerSecond: 20, leases: false, lock: false, watches: { clients: 1 } },
    assertions: sound(),
  },
  async (stage) => {
    const { cluster, parameters } = stage;
    const follower = cluster.except(await cluster.leader()).slice(0, 1);
    await holdFaults(stage, [pause(follower)], { hold: parameters.hold });
  },
);
