import { expect, test } from 'vitest';
import { scenarioFile } from '../../src/chaos/scenario-file.ts';

test('writes a scenario that people can read', () => {
  const text = scenarioFile({
    sequence: [
      { at: 'recovery', do: 'partition', on: 'leader', for: '2s', with: { direction: 'inbound' } },
      { at: 'revert', do: 'defragment', on: 'same' },
      { at: '1s', do: 'add-member' },
    ],
    times: 4,
    members: 3,
    etcd: 'go:3.5.7',
    cluster: { snapshotCount: 200, extraFlags: ['--a=b'] },
    flags: [],
    checks: ['watch.ordered'],
    runs: 5,
    failures: 4,
  });
  expect(text)
    .toBe(`import { membersSurvive, performSequence, scenario, sound, triggered } from 'etcd-drill';

/** With 3 members of etcd go:3.5.7, watch.ordered fails in 4 of 5 runs. */
export default scenario(
  {
    summary:
      'Partition on the leader, then defragment on the same member, then add member.',
    matrix: { members: [3] },
    cluster: { snapshotCount: 200, extraFlags: ['--a=b'] },
    load: { compaction: false },
    assertions: [triggered(), membersSurvive(), ...sound()],
  },
  (stage) =>
    performSequence(
      stage,
      [
        { at: 'recovery', do: 'partition', on: 'leader', for: '2s', with: { direction: 'inbound' } },
        { at: 'revert', do: 'defragment', on: 'same' },
        { at: '1s', do: 'add-member' },
      ],
      { times: 4 },
    ),
);
`);
});

test('without actions, the scenario only runs the load', () => {
  const text = scenarioFile({
    sequence: [],
    times: 1,
    members: 3,
    etcd: '3.4.23',
    cluster: {},
    flags: [],
    checks: ['watch.bookmarkable'],
    runs: 5,
    failures: 5,
  });
  expect(text).toContain("({ load }) => load.run('30s')");
  expect(text).not.toMatch(/triggered|performSequence/);
});
