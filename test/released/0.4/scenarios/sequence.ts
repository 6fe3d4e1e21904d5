import { membersSurvive, performSequence, scenario, sound, triggered } from 'etcd-drill';

export default scenario(
  {
    summary: 'Defragment a follower right after a pause.',
    assertions: [...sound(), triggered(), membersSurvive()],
  },
  (stage) =>
    performSequence(
      stage,
      [
        { at: 'recovery', do: 'pause', on: 'follower 1', for: '4s' },
        { at: 'revert', do: 'defragment', on: 'same', for: '2s' },
      ],
      { times: 3 },
    ),
);
