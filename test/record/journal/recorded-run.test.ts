import { expect, test } from 'vitest';
import { asJson, type JournalEvent } from '../../../src/record/journal/events.ts';
import { eventsOf, observed } from '../../../src/record/journal/recorded-run.ts';
import { elected, runOf, stillRunning } from '../../fixtures/run-builder.ts';

test('sorts the events of a run by type only once, unless more have come', () => {
  const events: JournalEvent[] = [elected('m1', 2, 0), stillRunning(1000)];
  const first = eventsOf({ events }, 'elected');
  expect(first).toEqual([elected('m1', 2, 0)]);
  expect(eventsOf({ events }, 'elected')).toBe(first);
  events.push(elected('m2', 3, 2000));
  expect(eventsOf({ events }, 'elected')).toHaveLength(2);
  expect(eventsOf({ events }, 'stall')).toEqual([]);
});

test.each([Infinity, Number.NaN])('keeps an alert that fires with the value %d', (value) => {
  const data = asJson({ rule: 'etcd#0', setup: 'plain', series: '{}', state: 'firing', value });
  const run = runOf({ events: [{ type: 'observation', t: 1000, name: 'alert', data }] });
  expect(observed(run, 'alert')).toMatchObject([{ state: 'firing', value: undefined }]);
});
