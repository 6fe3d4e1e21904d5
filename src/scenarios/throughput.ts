import {
  capacity,
  DrillError,
  duration,
  findCapacity,
  flag,
  integer,
  keyNames,
  loadSpec,
  requireRoom,
  scenario,
  sound,
  type Stage,
  throughput,
  writeEach,
} from '../index.ts';

const during = 'full-speed';
const usualClients = 50;
const unlimited = 1_000_000;

export default scenario(
  {
    summary:
      'Let clients write as fast as the cluster answers, without a fault. It must keep up with the required rate.',
    teaches:
      'Every write waits until a majority has synced it to disk, so the disk and the network decide the throughput. etcd puts the writes that arrive meanwhile into the same sync: with more clients at a time the throughput grows, and so does the latency. Compare releases, flags and disks with it on the machine where they will run.',
    matrix: { members: [3, 5, 7] },
    parameters: {
      hold: duration(
        '10s',
        'how long it is measured, or each load step with `p99` (at least ten times that)',
      ),
      p99: duration(
        '0s',
        'raise the load until 1% of all requests take longer, to find the capacity; 0s measures the full speed',
      ),
      reads: integer({ min: 0, max: 100 }, 0, 'percentage of requests that read a key'),
      serializable: flag(
        false,
        'let the member that is asked answer reads alone, possibly with old data',
      ),
      keys: integer({ min: 1, max: 1_000_000 }, 1000, 'number of keys'),
      value: integer({ min: 1, max: 1_000_000 }, 32, 'size of each value in bytes'),
      puts: integer({ min: 1, max: 128 }, 1, 'keys that each write changes, in one transaction'),
      clients: integer(
        { min: 1, max: 1000 },
        usualClients,
        'number of clients, each with one pending request; not with `p99`',
      ),
      rate: integer(
        { min: 1, max: 1_000_000 },
        unlimited,
        'most requests per second that are sent; not with `p99`',
      ),
      required: integer(
        { min: 1, max: 1_000_000 },
        200,
        'keys that must be written per second, or requests per second with `p99`',
      ),
    },
    short: { hold: '5s' },
    control: {
      // Below the highest rate of the load, so that the load cannot be the limit.
      set: { required: '900000' },
      violates: ['throughput'],
      because: 'no cluster acknowledges that many writes',
    },
    load: (parameters) => ({
      ...(parameters.p99 > 0
        ? // The steady state takes a write in every second. These are not counted, so they are small.
          { clients: 3, ratePerSecond: 15, mix: { put: 1, get: 1 } }
        : {
            ...requestsOf(parameters),
            clients: parameters.clients,
            ratePerSecond: parameters.rate,
          }),
      leases: false,
      lock: false,
      watches: false,
      compaction: false,
      defrag: false,
    }),
    assertions: ({ p99, required, ...requests }) => [
      p99 > 0
        ? capacity({ p99, atLeast: required })
        : throughput({ atLeast: required, during, puts: keysPerWrite(requests) }),
      ...sound(),
    ],
  },
  async (stage) => {
    const { step, parameters } = stage;
    const { hold, p99, clients, rate } = parameters;
    if (p99 > 0 && (clients !== usualClients || rate !== unlimited))
      throw new DrillError(
        'With `p99`, drill chooses the rate and the clients. Leave out `rate` and `clients`, or `p99`.',
      );
    if (parameters.reads > 0) await step('Write every key', () => fill(stage, parameters));
    if (p99 > 0)
      return findCapacity(stage, { load: requestsOf(parameters), p99Ms: p99, holdMs: hold });
    await step({ title: 'Write at full speed', id: during }, () =>
      writeWhileRoom(stage, parameters, hold),
    );
  },
);

/** Otherwise reads would find nothing, which is cheaper. */
async function fill({ cluster, client, load }: Stage, requests: Requests): Promise<void> {
  const { keys, value } = requests;
  const leader = await cluster.leader();
  await load.whileIdle(async () => {
    await requireRoom([leader], { mix: { put: 1 }, putsPerTxn: 1, valueBytes: value }, keys);
    await writeEach(client(leader), keyNames(loadSpec(requestsOf(requests))), value);
  });
}

const lookEveryMs = 250;

/** Ends as inconclusive if the writes of the next second may fill the database. */
async function writeWhileRoom(
  { cluster, load, nowMs, observe }: Stage,
  requests: Requests,
  holdMs: number,
): Promise<void> {
  const leader = await cluster.leader();
  const writes = { ...requestsOf(requests), mix: { put: 1 }, putsPerTxn: keysPerWrite(requests) };
  const [beganMs, began] = [nowMs(), process.threadCpuUsage()];
  for (const endMs = beganMs + holdMs; nowMs() < endMs;) {
    const before = load.counts().acknowledgedWrites;
    await load.run(Math.min(lookEveryMs, Math.max(0, endMs - nowMs())));
    const perSecond = ((load.counts().acknowledgedWrites - before) * 1000) / lookEveryMs;
    await requireRoom([leader], writes, perSecond);
  }
  const { user, system } = process.threadCpuUsage(began);
  observe('sender', { busy: (user + system) / 1000 / Math.max(1, nowMs() - beganMs) });
}

interface Requests {
  readonly p99: number;
  readonly reads: number;
  readonly serializable: boolean;
  readonly keys: number;
  readonly value: number;
  readonly puts: number;
}

const requestsOf = ({ p99, reads, serializable, keys, value, puts }: Requests) => ({
  // The small writes beside a search must not replace its values.
  ...(p99 > 0 && { prefix: `${loadSpec({}).prefix}measured/` }),
  mix: { put: 100 - reads, [serializable ? 'serializable-get' : 'get']: reads },
  keys,
  valueBytes: value,
  putsPerTxn: puts,
});

/** No transaction writes a key twice. */
const keysPerWrite = ({ puts, keys }: Pick<Requests, 'puts' | 'keys'>): number =>
  Math.min(puts, keys);
