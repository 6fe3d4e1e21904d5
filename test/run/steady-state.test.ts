import { expect, test } from 'vitest';
import { awaitSteadyState } from '../../src/run/steady-state.ts';

test('needs no acknowledged writes if clients only read', async () => {
  const view = () => ({ leader: 'm1', term: 2 });
  const told: string[] = [];
  const { signal } = new AbortController();
  const warn = (message: string): void => void told.push(message);
  await awaitSteadyState({ view }, { steadyMs: 1000, signal, warn });
  expect(told).toEqual([]);
});

test('names the error with which the cluster rejects every write', async () => {
  const waiting = awaitSteadyState(
    { view: () => ({ leader: 'm1', term: 2 }) },
    {
      progress: () => ({ acknowledgedWrites: 0 }),
      rejected: () => 'request is too large',
      steadyMs: 1000,
      signal: new AbortController().signal,
      warn: () => undefined,
    },
  );
  await expect(waiting).rejects.toThrow('does not allow this load: request is too large');
});
