import {
  anyName,
  choice,
  clientFreeze,
  duration,
  exercised,
  holdOnClients,
  scenario,
  sound,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Freeze one client of your application, or one process in it. It must not act on a lease that has expired meanwhile.',
    teaches:
      'A frozen process renews no lease and cannot step down. Whatever it manages, such as a database, goes on beside its successor, and when it wakes up it still believes that it holds the lock. Only a watchdog or a fencing token prevents that. Hold the fault for longer than the TTL of its lease. The drill needs [an application](../application.md) with a Compose file.',
    breaksClients: true,
    parameters: {
      client: anyName('auto', 'a service, or a probe for the service in which it succeeds'),
      process: anyName('all', 'the name of a process, as `ps -o comm` prints it'),
      hold: duration('45s', 'how long it stays frozen'),
      outage: choice(
        ['partial', 'total'],
        'partial',
        'freeze one client for `hold`, or every client until the end',
      ),
    },
    short: { hold: '5s' },
    control: {
      set: { outage: 'total' },
      violates: ['probes-back', 'probe-available', 'services-running'],
      because: 'an application that stays frozen does not come back',
    },
    assertions: ({ hold }) => [...sound(), exercised({ writesDuringFault: 0, faultLasted: hold })],
  },
  async (stage) => {
    const { process } = stage.parameters;
    await holdOnClients(stage, stage.parameters, (client) => clientFreeze(client, { process }));
  },
);
