import {
  choice,
  diskBytesFor,
  diskThrottle,
  duration,
  fsyncWithin,
  holdFaults,
  integer,
  nameList,
  resolveTargets,
  ridesOut,
  scenario,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Throttle the disk of the leader or a follower. The other members keep syncing at full speed, and no write is lost.',
    teaches:
      'A write commits as soon as a majority has synced it. One slow disk costs little on a follower. On the leader it delays every write, because the leader proposes no faster than it syncs. Look at `etcd_disk_wal_fsync_duration_seconds` and for "slow fdatasync" and "apply request took too long" in the log. A leader that cannot sync within the election timeout loses its leadership.',
    matrix: { members: [3, 5, 7] },
    parameters: {
      target: choice(
        ['leader', 'follower', 'majority'],
        'leader',
        'the leader, one follower, or the smallest majority including the leader',
      ),
      iops: integer({ min: 1, max: 10_000 }, 3, 'requests per second that the disk still serves'),
      hold: duration('10s', 'how long the disk is throttled'),
    },
    short: { hold: '6s' },
    control: {
      set: { target: 'majority' },
      violates: ['fsync-within', 'recovers-within'],
      because: 'without a majority of fast disks, every write waits for a slow one',
    },
    cluster: ({ hold }) => ({ disks: { data: diskBytesFor(hold) } }),
    load: { defrag: false },
    assertions: ({ hold }) => [
      fsyncWithin({ p99: '512ms', of: 'quorum' }),
      ...ridesOut({ within: '5s', writes: 50, hold }),
    ],
  },
  async (stage) => {
    const { target, iops, hold } = stage.parameters;
    const slow = await resolveTargets(stage.cluster, target, stage.random);
    await holdFaults(
      stage,
      slow.map((member) => diskThrottle(member, { iops })),
      { hold, title: `Throttle the disk of ${nameList(slow)} to ${iops} requests/s` },
    );
  },
);
