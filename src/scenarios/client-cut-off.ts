import {
  anyName,
  choice,
  type Client,
  clientCut,
  clientDelay,
  clientReset,
  duration,
  exercised,
  holdOnClients,
  scenario,
  sound,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Cut off one client of your application. It must give up what it holds before another one takes over.',
    teaches:
      'etcd stays healthy, so the lease of the client expires and another client takes its lock. The first client learns nothing of that: it must step down by its own clock. Hold the fault for longer than the TTL of its lease. The drill needs [an application](../application.md) with a Compose file.',
    breaksClients: true,
    parameters: {
      client: anyName('auto', 'a service, or a probe for the service in which it succeeds'),
      from: anyName('etcd', 'what a cut separates it from: `etcd`, `all`, or another client'),
      link: choice(
        ['cut', 'slow', 'reset'],
        'cut',
        'drop all packets, delay those from etcd, or reset the connections to etcd once',
      ),
      delay: duration('500ms', 'delay of a slow link', { min: 1, max: 2000 }),
      hold: duration('45s', 'how long the fault stays active'),
      outage: choice(
        ['partial', 'total'],
        'partial',
        'hit one client for `hold`, or every client until the end',
      ),
    },
    short: { hold: '5s' },
    control: {
      set: { outage: 'total' },
      violates: ['probes-back', 'probe-available', 'services-running'],
      because: 'an application that needs etcd does not come back without it',
    },
    assertions: ({ hold }) => [...sound(), exercised({ writesDuringFault: 0, faultLasted: hold })],
  },
  async (stage) => {
    const { cluster, application, parameters } = stage;
    const { from, link, delay } = parameters;
    const peers = () => {
      if (from === 'etcd') return cluster.members;
      if (from !== 'all') return [application.client(from)];
      return [...cluster.members, ...application.clients];
    };
    const faults = {
      cut: (client: Client) => clientCut(client, peers()),
      slow: (client: Client) => clientDelay(client, cluster.members, { delay }),
      reset: clientReset,
    };
    await holdOnClients(stage, parameters, faults[link]);
  },
);
