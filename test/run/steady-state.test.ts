import { expect, onTestFinished, test, vi } from 'vitest';
import { type SteadyState, awaitSteadyState } from '../../src/run/steady-state.ts';

const led = { view: () => ({ leader: 'm1', term: 2 }) };
const idle = () => ({ acknowledgedWrites: 17 });

/** A load that acknowledges a write at each call. `told` collects the warnings. */
function working(changed: Partial<SteadyState> = {}) {
  let acknowledgedWrites = 0;
  const told: string[] = [];
  const steady: SteadyState = {
    progress: () => ({ acknowledgedWrites: acknowledgedWrites++ }),
    steadyMs: 1000,
    signal: new AbortController().signal,
    warn: (why) => told.push(why),
    ...changed,
  };
  return { told, steady };
}

test('needs one leader and acknowledged writes for the given time', async () => {
  const { told, steady } = working({ steadyMs: 2000 });
  const startedMs = performance.now();
  await awaitSteadyState(led, steady);
  expect(performance.now() - startedMs).toBeGreaterThan(1900);
  expect(told).toEqual([]);
});

test('needs no acknowledged writes if clients only read', async () => {
  const { told, steady } = working({ progress: undefined });
  await awaitSteadyState(led, steady);
  expect(told).toEqual([]);
});

test('is not reached if no write is acknowledged for 15 s', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const { steady } = working({ progress: idle, warn: () => vi.advanceTimersByTime(15_000) });
  await expect(awaitSteadyState(led, steady)).rejects.toMatchObject({
    name: 'DrillError',
    code: 2,
    message:
      'The cluster did not become steady (no write was acknowledged for 1 s), so no fault was injected. The machine may be overloaded: run `drill doctor`.',
  });
});

test('names the error with which the cluster rejects every write', async () => {
  const { steady } = working({ progress: idle, rejected: () => 'request is too large' });
  await expect(awaitSteadyState(led, steady)).rejects.toThrow(
    'does not allow this load: request is too large',
  );
});

test('starts again if the leader changes', async () => {
  const { told, steady } = working();
  const looks = [{ leader: 'm3', term: 1 }];
  await awaitSteadyState({ view: () => looks.shift() ?? led.view() }, steady);
  expect(told).toEqual([
    'The cluster is not steady yet: the leader changed from m3 (term 1) to m1 (term 2). Waiting again.',
  ]);
});

test('is not reached without a leader, even if writes are acknowledged', async () => {
  const { told, steady } = working();
  const view = () => ({ leader: null, term: 3 });
  await expect(awaitSteadyState({ view }, steady)).rejects.toThrow(
    'The cluster did not become steady (no leader has a majority)',
  );
  expect(told).toHaveLength(1);
});

test('an abort ends the wait', async () => {
  const stopping = new AbortController();
  const waiting = awaitSteadyState(led, working({ signal: stopping.signal }).steady);
  stopping.abort();
  await expect(waiting).rejects.toMatchObject({ name: 'AbortError' });
});
