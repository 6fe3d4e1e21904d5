import {
  choice,
  duration,
  fullHealth,
  leaderLast,
  membersSurvive,
  recover,
  restartMember,
  scenario,
  sound,
  stop,
  writeGapWithin,
} from '../index.ts';

export default scenario(
  {
    summary:
      'Restart all members one by one, the leader last. Writes continue, and every member is healthy before the next one stops.',
    teaches:
      'Restart the leader last, and transfer its leadership first, so that leadership moves once and writes pause for milliseconds. Wait until a restarted member is healthy and has caught up before you stop the next one: with two of three members down, the cluster accepts no writes.',
    external: [stop],
    matrix: { members: [3, 5, 7] },
    parameters: {
      order: choice(['one-by-one', 'at-once'], 'one-by-one', 'how members are restarted'),
      rest: duration('2s', 'pause between two restarts'),
    },
    short: { rest: '200ms' },
    control: {
      set: { order: 'at-once' },
      violates: ['write-gap-within'],
      because: 'the cluster accepts no writes while all members are down',
    },
    load: { defrag: false },
    assertions: [membersSurvive(), writeGapWithin('900ms', { during: 'restart' }), ...sound()],
  },
  async (stage) => {
    const { cluster, load, step, parameters } = stage;
    if (parameters.order === 'at-once')
      await step({ id: 'restart', title: 'Restart all members at once' }, async () => {
        await Promise.all(cluster.members.map((member) => member.stop()));
        await Promise.all(cluster.members.map((member) => member.start()));
        await fullHealth(stage);
      });
    else
      for (const member of await leaderLast(stage)) {
        await restartMember(stage, member);
        await load.run(parameters.rest);
      }
    await recover(stage);
  },
);
