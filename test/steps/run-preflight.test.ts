import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test, vi } from 'vitest';
import { runPreflight } from '../../src/steps/run-preflight.ts';
import type { UpgradeStage } from '../../src/steps/upgrade-member.ts';
import { exitCode } from '../../src/lib/errors.ts';

/** Cluster versions of the next answers. */
const earlier: string[] = [];
const server = createServer((_, response) =>
  response.end(JSON.stringify({ etcdserver: '3.5.35', etcdcluster: earlier.shift() ?? '3.5.0' })),
);
beforeAll(() => new Promise<void>((listening) => server.listen(0, '127.0.0.1', listening)));
afterAll(() => new Promise<unknown>((closed) => server.close(closed)));
beforeEach(() => {
  vi.useFakeTimers({ toFake: ['performance'] });
});
afterEach(() => {
  vi.useRealTimers();
});

/** A member on 3.5.35 that reports no leader in its first `leaderless` answers. */
function stageOf(leaderless: number) {
  let asked = 0;
  const observed: string[] = [];
  const status = async () => ({
    memberId: 'a',
    version: '3.5.35',
    isLearner: false,
    dbSizeBytes: 1,
    errors: [],
    ...(++asked > leaderless && { leader: 'a' }),
  });
  const target = { address: `127.0.0.1:${(server.address() as AddressInfo).port}` };
  const member = { name: 'm1', client: { target }, admin: { status, alarms: async () => [] } };
  const stage = {
    cluster: { members: [member] },
    load: { run: async () => void vi.advanceTimersByTime(500) },
    observe: (name: string, { rule }: { rule: string }) => observed.push(`${name}: ${rule}`),
    step: (_: unknown, body: () => Promise<unknown>) => body(),
  } as unknown as UpgradeStage;
  return { stage, observed, timesAsked: () => asked };
}

const history = { oldEntriesUpTo: 0, promoted: [] };
const pace = {} as Parameters<typeof runPreflight>[3];
const clear = (stage: UpgradeStage, to: string) => runPreflight(stage, to, history, pace);

test('checks again while a member has no leader, and records it', async () => {
  const { stage, observed, timesAsked } = stageOf(2);
  await clear(stage, '3.6.16');
  expect(timesAsked()).toBe(3);
  expect(observed).toEqual(['pre-flight-again: unhealthy-member']);
});

test('blocks if the member still has no leader after 15 s', async () => {
  const { stage, observed, timesAsked } = stageOf(Infinity);
  await expect(clear(stage, '3.6.16')).rejects.toMatchObject({
    message: expect.stringContaining(
      'The pre-flight check blocks the change to 3.6.16:\n  m1 is not healthy (no leader).',
    ) as string,
    code: exitCode.couldNotRun,
  });
  expect(timesAsked()).toBe(31);
  expect(observed).toEqual(['pre-flight-again: unhealthy-member', 'pre-flight: unhealthy-member']);
});

test('blocks immediately for a finding that does not resolve itself', async () => {
  const { stage, observed, timesAsked } = stageOf(0);
  await expect(clear(stage, '3.7.3')).rejects.toThrow(
    'The pre-flight check blocks the change to 3.7.3',
  );
  expect(timesAsked()).toBe(1);
  expect(observed).toContain('pre-flight: skipped-minor');
});

test('waits until a new cluster has its version', async () => {
  earlier.push('3.0.0', '3.0.0');
  const { stage, observed } = stageOf(0);
  await clear(stage, '3.6.16');
  expect(observed).toEqual(['pre-flight-again: cluster-version']);
});
