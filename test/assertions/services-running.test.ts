import { expect, test } from 'vitest';
import { servicesRunning } from '../../src/assertions/services-running.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { observation, probedRun } from '../fixtures/probed-run.ts';

const judge = (...events: JournalEvent[]) => servicesRunning().judge(probedRun(events));
const inspected = observation('clients-inspected', 30_000, { count: 2 });

test.for([0, 7])('fails a service that exited with %i and stayed down', (exitCode) => {
  const ended = observation('client-ended', 30_000, { name: 'pg2', exitCode });
  expect(judge(ended, inspected)).toMatchObject({
    status: 'violated',
    summary: `pg2 exited with ${exitCode} and stayed down`,
  });
});

test('passes a service that restarted', () => {
  expect(judge(observation('client-ended', 30_000, { name: 'pg1' }), inspected)).toMatchObject({
    status: 'held',
    summary: '2 services were running at the end',
  });
});

test('is inconclusive if the run ended before the services were inspected', () => {
  expect(judge().status).toBe('inconclusive');
});
