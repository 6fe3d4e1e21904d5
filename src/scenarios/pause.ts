import {
  choice,
  duration,
  elects,
  holdFaults,
  isolatedRefuses,
  pause,
  ridesOut,
  resolveTargets,
  scenario,
  serializableAnswers,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Freeze members. The other members keep serving, and a leader that wakes up must not serve stale data.',
    teaches:
      'Freezing a process closes no connection: the kernel keeps acknowledging packets, so only missing heartbeats reveal it. A frozen leader is replaced as fast as a dead one. When it wakes up it still believes it leads, and must hear from a majority before it answers. etcd 3.5.16 and later may still revoke leases that were kept alive meanwhile: the check then fails and names the known bug, #15247.',
    external: ({ means }) => [{ kind: pause([], { means }) }],
    elects: true,
    matrix: { members: [3, 5, 7] },
    parameters: {
      target: choice(
        ['leader', 'follower', 'majority'],
        'leader',
        'the leader, one follower, or the smallest majority including the leader',
      ),
      means: choice(['signal', 'freezer'], 'signal', 'SIGSTOP or the cgroup freezer'),
      hold: duration('10s', 'how long members stay frozen'),
      resume: choice(['after-hold', 'never'], 'after-hold', 'when members are resumed'),
    },
    short: { hold: '5s' },
    control: {
      set: { resume: 'never' },
      violates: ['timeline', 'converges', 'recovers-within'],
      because: 'a member that stays frozen cannot catch up',
    },
    assertions: ({ hold }) => [
      elects(),
      isolatedRefuses(),
      serializableAnswers(),
      ...ridesOut({ within: '10s', writes: 100, hold }),
    ],
  },
  async (stage) => {
    const { cluster, probe, random, parameters } = stage;
    const { target, means, hold, resume } = parameters;
    const paused = await resolveTargets(cluster, target, random);
    await using _probes = probe(cluster.except(...paused));
    await holdFaults(stage, [pause(paused, { means })], { hold, revert: resume !== 'never' });
  },
);
