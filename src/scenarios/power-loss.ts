import {
  choice,
  cutPower,
  diskBytesFor,
  duration,
  integer,
  membersSurvive,
  powerLoss,
  propertyNames,
  recover,
  resolveTargets,
  ridesOut,
  scenario,
  survivesPowerCuts,
  syncDisks,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Cut the power again and again while the cluster works, then of one member, a majority or all. No acknowledged write may be lost.',
    teaches:
      'etcd acknowledges a write only after a majority has synced it to disk, so with default settings no power loss loses a write, not even one of all members at once. `--unsafe-no-fsync` gives this up: hundreds of acknowledged writes are lost, and a member may not start again. A single power loss seldom hits the moment that matters, so drill clones all disks at many moments and starts a cluster from each clone.',
    elects: true,
    matrix: { members: [3, 5, 7] },
    parameters: {
      cuts: integer(
        { min: 0, max: 1000 },
        10,
        'how often all members lose power while they work; a cluster is started from each cut',
      ),
      target: choice(
        ['all', 'majority', 'one'],
        'all',
        'who loses power at the end: every member, the smallest majority including the leader, or the leader',
      ),
      fsync: choice(['on', 'off'], 'on', '`off` starts etcd with `--unsafe-no-fsync`'),
      hold: duration('5s', 'how long the power stays off'),
    },
    short: { hold: '3s', cuts: '3' },
    control: {
      set: { fsync: 'off' },
      // A cluster that lost writes may break any guarantee about them, and may not start again.
      violates: [
        'durable',
        'survives-power-cuts',
        'converges',
        'one-leader-per-term',
        'recovers-within',
        'kv.linearizable',
        'kv.revision-integrity',
        'kv.serializable-snapshot',
        'kv.serializable-monotonic',
        'watch.ordered',
        'watch.unique',
        'watch.reliable',
        'watch.resumable',
        'watch.is-create',
        'timeline',
      ],
      alongside: ['members-survive', ...propertyNames],
      because: 'etcd then acknowledges writes before they are on disk',
    },
    cluster: ({ fsync, hold }) => ({
      disks: { data: diskBytesFor(hold), cloneable: true },
      extraFlags: fsync === 'off' ? ['--unsafe-no-fsync'] : [],
    }),
    assertions: ({ cuts, hold }) => [
      survivesPowerCuts({ expected: cuts > 0 }),
      membersSurvive(),
      // Without a quorum no write is acknowledged while the power is off. With one member down, the writes of
      // the remaining majority count, after its election.
      ...ridesOut({ within: '15s', writes: 20, hold }),
    ],
  },
  async (stage) => {
    const { cluster, load, step, random, parameters } = stage;
    // Otherwise the power loss would take the whole young member, not only its latest writes.
    await step('Sync the disks', () => syncDisks(cluster.members));
    await step('Write', () => load.run('3s'));
    await cutPower(stage, parameters.cuts);
    const target = parameters.target === 'one' ? 'leader' : parameters.target;
    const struck = await resolveTargets(cluster, target, random);
    const fault = powerLoss(struck);
    await step(fault.title, async () => {
      await using _ = await cluster.inject(fault);
      await load.run(parameters.hold);
    });
    await step('Restore the power', () => Promise.all(struck.map((member) => member.start())));
    await recover(stage, '20s');
  },
);
