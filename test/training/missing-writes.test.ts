import { expect, test } from 'vitest';
import { missingWrites } from '../../src/training/missing-writes.ts';

const written = new Map([
  ['before', { value: '1', atMs: 100 }],
  ['doomed', { value: '2', atMs: 200 }],
  ['just before the call', { value: '4', atMs: 300 }],
  ['after', { value: '3', atMs: 301 }],
]);
const whole = new Map([...written].map(([key, { value }]) => [key, value]));
const without = (...keys: string[]) => new Map([...whole].filter(([key]) => !keys.includes(key)));
/** Writes from 200 until the trainee was called at 300 could not be saved. */
const missing = (...values: (ReadonlyMap<string, string> | undefined)[]) =>
  missingWrites(
    written,
    values.map((each, index) => ({ name: `m${index + 1}`, values: each })),
    [200, 300],
  );

test('a write is lost if every member lacks it, or has another value', () => {
  expect(missing(whole, whole)).toMatchObject({ checked: 4, lost: [], allowed: 0, unread: [] });
  expect(missing(whole, without('before'))).toMatchObject({ lost: [], partial: ['before'] });
  expect(missing(without('before'), new Map([...whole, ['before', '9']]))).toMatchObject({
    lost: ['before'],
    partial: [],
  });
});

test('only what nobody could save may be missing, not what was written since', () => {
  expect(missing(without('doomed', 'just before the call'))).toMatchObject({
    lost: [],
    allowed: 2,
  });
  expect(missing(without('doomed', 'after'))).toMatchObject({ lost: ['after'], allowed: 1 });
});

test('members that could not be read are named', () => {
  expect(missing(whole, undefined)?.unread).toEqual(['m2']);
  expect(missing(undefined, undefined)).toBeUndefined();
});

test.each([
  ['{"uid":"a1","labels":{}}', []],
  ['{"uid":"b2"}', ['object']],
  [undefined, ['object']],
])('an object that is now %s', (now, lost) => {
  const objects = new Map([['object', { value: '"uid":"a1"', isPart: true, atMs: 100 } as const]]);
  const values = new Map(now === undefined ? [] : [['object', now]]);
  expect(missingWrites(objects, [{ name: 'm1', values }], [200, 300])?.lost).toEqual(lost);
});

test('a write that came back with a lease will be lost again; a key of the trainee may have one', () => {
  const members = [{ name: 'm1', values: whole, leased: ['before', 'own'] }];
  expect(missingWrites(written, members, [200, 300])).toMatchObject({
    lost: [],
    leased: ['before'],
  });
});
