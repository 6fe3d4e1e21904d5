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
