import { expect, test } from 'vitest';
import type { JournalEventOf } from '../../../src/record/journal/events.ts';
import { migrated } from '../../../src/record/journal/migrate.ts';
import { faultEvents, runOf } from '../../fixtures/run-builder.ts';

type Injecting = JournalEventOf<'fault.injecting'>;

const [stored] = faultEvents() as [Injecting];
const read = (fault: Partial<Injecting>) =>
  migrated([...runOf({}).events, { ...stored, ...fault }]).at(-1) as Injecting;

test.for<[Partial<Injecting>, string[]]>([
  [{ name: 'data-loss' }, ['may-end-etcd', 'deletes-data']],
  [{ name: 'flapping', parameters: { fault: 'pause' } }, ['repeats', 'freezes']],
  [{ name: 'constructor' }, []],
  [{ name: 'data-loss', traits: [] }, []],
])('a stored fault %j has the traits %j', ([fault, traits]) => {
  expect(read(fault).traits).toEqual(traits);
});

test('a flapping partition without links cuts its targets off', () => {
  const { flaps } = read({ name: 'flapping', parameters: { fault: 'partition' } });
  expect(flaps?.links).toEqual([
    ['m1', 'm2'],
    ['m1', 'm3'],
  ]);
});

test.each([
  ['m1 exited: panic', true],
  ['m1 did not answer: no leader', false],
])('a stored power cut that failed with "%s" has an exit: %s', (failure, hasExited) => {
  const cut = { type: 'observation', t: 1, name: 'power-cut', data: { failure } } as const;
  expect(migrated([cut])).toMatchObject([{ data: { hasExited } }]);
});

test.for([
  ['Timed out after 30 s waiting for a write', true],
  ['etcdserver: mvcc: database space exceeded', false],
] as const)('a rehearsal whose write ended with "%s" timed out: %s', ([reason, isTimeout]) => {
  const data = { restored: { write: { kind: 'unknown', reason } } };
  const [event] = migrated([{ type: 'observation', t: 0, name: 'rehearsal', data }]);
  expect(event).toMatchObject({ data: { restored: { write: { isTimeout } } } });
});

test.for([
  [{ error: 'Defragment on m1 failed: no answer within 50 ms' }, true],
  [{ error: 'Defragment on m1 failed: permission denied' }, false],
  [{ error: 'no answer within 50 ms', isTimeout: false }, false],
] as const)('the stored defragmentation %j timed out: %s', ([data, isTimeout]) => {
  const event = { type: 'observation', t: 1, name: 'defragmented', data } as const;
  expect(migrated([event])).toMatchObject([{ data: { isTimeout } }]);
});

test('the stored end of a step gets the id of its start', () => {
  const start = { type: 'step.started', t: 1, step: 'Restart' } as const;
  const end = { type: 'step.ended', t: 2, step: 'Restart', outcome: 'done' } as const;
  const events = migrated([{ ...start, id: 'outer' }, { ...start, id: 'inner' }, end, end]);
  expect(events.slice(2)).toMatchObject([{ id: 'inner' }, { id: 'outer' }]);
});
