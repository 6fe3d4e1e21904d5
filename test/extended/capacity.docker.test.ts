import { expect, test } from 'vitest';
import { endingWithReasons, startRun } from '../fixtures/drill.ts';
import { scenarioFile } from '../fixtures/scenario-file.ts';

test('names throttled processors as the limit of the capacity', async () => {
  const words = ['--set', 'p99=200ms', '--set', 'hold=5s', '--set', 'required=1'];
  await using run = await startRun(['throughput', ...words, '--cluster', 'cpus=0.2']);
  const { stdout, exitCode } = await run.ended;
  expect(stdout, endingWithReasons(stdout)).toContain('The limit is the CPU limit of a member');
  // On a noisy machine the two searches differ, but not in what they name.
  expect([0, 2]).toContain(exitCode);
});

test('records how busy its own sender was', async () => {
  await using run = await startRun(['throughput', '--set', 'hold=2s', '--set', 'required=1']);
  await run.ended;
  const data = { busy: expect.closeTo(0.5, 0) };
  expect(run.events()).toContainEqual(expect.objectContaining({ name: 'sender', data }));
});

/** Searches for the capacity while `fault` is active on all members. */
const throttled = (fault: string): string => `
import { bandwidth, capacity, diskThrottle, findCapacity, scenario } from 'etcd-drill';
export default scenario(
  {
    summary: 'Find the capacity of a throttled cluster.',
    cluster: { disks: { data: ${1024 ** 3} } },
    load: { clients: 3, ratePerSecond: 15, leases: false, lock: false, watches: false, compaction: false, defrag: false },
    assertions: [capacity({ p99: '200ms', atLeast: 1 })],
  },
  async (stage) => {
    const { cluster } = stage;
    for (const fault of ${fault}) await cluster.inject(fault, { untilEnd: true });
    await findCapacity(stage, { load: { mix: { put: 100 }, valueBytes: 1000 }, p99Ms: 200, holdMs: 5000 });
  },
);
`;

test.each([
  [
    'The limit is probably the fault "Limit packets',
    '[bandwidth(cluster.members, cluster.members, { kbit: 500 })]',
  ],
  [
    'The limit is the disks',
    'cluster.members.map((member) => diskThrottle(member, { iops: 150 }))',
  ],
])('finds that %s, which was throttled', async (limit, faults) => {
  await using file = await scenarioFile('throttled', throttled(faults));
  await using run = await startRun([file.path]);
  const { stdout } = await run.ended;
  expect(stdout, endingWithReasons(stdout)).toContain(limit);
});

test('measures other programs after any scenario that checks the throughput', async () => {
  await using file = await scenarioFile(
    'own-throughput',
    `import { scenario, throughput } from 'etcd-drill';
export default scenario(
  { summary: 'Write.', assertions: [throughput({ atLeast: 1, during: 'write' })] },
  ({ step, load }) => step({ title: 'Write', id: 'write' }, () => load.run('1s')),
);`,
  );
  await using run = await startRun([file.path]);
  await run.ended;
  expect(run.events()).toContainEqual(expect.objectContaining({ name: 'idle-load' }));
});
