import {
  choice,
  diskBytesFor,
  diskNoisy,
  diskThrottle,
  duration,
  fsyncSpared,
  integer,
  recover,
  ridesOut,
  scenario,
} from '../index.ts';

export default scenario(
  {
    summary:
      "Load the leader's data disk with noisy neighbours, then its WAL disk. Neighbours on the data disk must slow down a WAL on its own disk far less.",
    teaches:
      'This drill shows the value of a dedicated disk for the write-ahead log (WAL). Every write waits for a sync of the WAL, and on a shared disk that sync waits behind all other writes. The result shows the p99 of syncs without a fault, with the data disk throttled and shared with neighbours, and with the same throttle and neighbours on the WAL disk, all from one run, so the speed of the machine cancels out.',
    elects: true,
    matrix: { members: [3, 5, 7] },
    parameters: {
      wal: choice(['own', 'shared'], 'own', 'a dedicated disk for the WAL, or the data disk'),
      iops: integer({ min: 1, max: 10_000 }, 6, 'requests per second that a disk serves in total'),
      writers: integer({ min: 1, max: 16 }, 4, 'neighbours that write and sync continuously'),
      hold: duration('10s', 'how long the neighbours write to each disk'),
    },
    // On a busy disk one sync takes up to 4 s, and etcd reports it only at its end.
    short: { hold: '8s' },
    control: {
      set: { wal: 'shared' },
      violates: ['fsync-spared'],
      because: 'a WAL on the data disk competes with all other writes there',
    },
    cluster: ({ wal, hold }) => {
      const bytes = diskBytesFor(2 * hold);
      return { disks: { data: bytes, ...(wal === 'own' ? { wal: bytes } : {}) } };
    },
    load: { defrag: false },
    assertions: ({ hold }) => [
      fsyncSpared({ times: 5 }),
      ...ridesOut({ within: '10s', writes: 50, hold }),
    ],
  },
  async (stage) => {
    const { cluster, load, step, parameters } = stage;
    const { wal, iops, writers, hold } = parameters;
    const leader = await cluster.leader();
    await step('Write without neighbours', () => load.run('3s'));
    for (const disk of ['data', wal === 'own' ? 'wal' : 'data'] as const)
      await step(
        `Throttle the ${disk} disk of ${leader.name}, and add noisy neighbours`,
        async () => {
          await using _budget = await cluster.inject(diskThrottle(leader, { disk, iops }));
          await using _noise = await cluster.inject(
            diskNoisy(leader, { disk, writers, limited: true }),
          );
          await load.run(hold);
        },
      );
    await recover(stage);
  },
);
