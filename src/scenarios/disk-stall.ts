import {
  choice,
  diskBytesFor,
  diskStall,
  duration,
  elects,
  hasMajorityWithoutOne,
  holdFaults,
  nameList,
  resolveTargets,
  ridesOut,
  scenario,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Hang the disk of a member. A hanging leader must be replaced, clients must not notice a hanging follower, and no write may be lost.',
    teaches:
      'A hanging disk is harder to detect than a dead member: the process is alive, serves metrics and accepts connections, while every client that talks to it waits. A leader that cannot sync sends no heartbeats either, so a new leader is elected after an election timeout. Clients need timeouts and several endpoints.',
    elects: true,
    matrix: { members: [3, 5, 7] },
    parameters: {
      target: choice(
        ['leader', 'follower', 'majority'],
        'leader',
        'the leader, one follower, or the smallest majority including the leader',
      ),
      hold: duration('10s', 'how long the disk hangs'),
    },
    short: { hold: '6s' },
    control: {
      set: { target: 'majority' },
      violates: ['recovers-within', 'elects'],
      because: 'no majority can sync a write, so none is acknowledged until the disks respond',
    },
    cluster: ({ hold }) => ({ disks: { data: diskBytesFor(hold) } }),
    assertions: ({ hold }) => [elects(), ...ridesOut({ within: '5s', writes: 50, hold })],
  },
  async (stage) => {
    const { target, hold } = stage.parameters;
    const struck = await resolveTargets(stage.cluster, target, stage.random);
    await holdFaults(
      stage,
      struck.map((member) => diskStall(member)),
      {
        hold,
        title: `Stall the disk of ${nameList(struck)}`,
        first: async () => {
          const [leader] = struck;
          if (leader && target === 'leader' && hasMajorityWithoutOne(stage.cluster))
            await stage.cluster.elects({ other: leader, within: '5s' });
        },
      },
    );
  },
);
