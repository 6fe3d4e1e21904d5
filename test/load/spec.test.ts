import { describe, expect, test } from 'vitest';
import { loadSpec, hasWrites } from '../../src/load/spec.ts';

test('every field has a default', () => {
  expect(loadSpec()).toEqual({
    clients: 10,
    mix: { put: 45, get: 20, cas: 10, delete: 4, range: 6, txn: 10, 'serializable-get': 5 },
    ratePerSecond: 600,
    keys: 24,
    valueBytes: 32,
    putsPerTxn: 1,
    deadlineMs: 3000,
    prefix: 'drill/load/',
    leases: { clients: 3, maxTtlSeconds: 4 },
    lock: { clients: 3 },
    watches: { clients: 3 },
    compaction: { everyMs: 2000, keepRevisions: 500 },
    defrag: { everyMs: 8000 },
    slowWatcher: false,
    users: true,
  });
  expect(loadSpec({ clients: 3, mix: { get: 1 } })).toMatchObject({ clients: 3, mix: { get: 1 } });
});

test('every part can be switched off', () => {
  const off = {
    leases: false,
    lock: false,
    watches: false,
    compaction: false,
    defrag: false,
  } as const;
  expect(loadSpec(off)).toMatchObject(off);
});

test.each([
  [{}, true],
  [{ mix: { get: 90, put: 10 } }, true],
  [{ mix: { get: 100, put: 0 } }, false],
])('clients with a load of %j write: %j', (input, expected) => {
  expect(hasWrites(loadSpec(input))).toBe(expected);
});

describe('rejects invalid values', () => {
  test.each([
    [{ clients: 0 }, 'load.clients is 0: Too small: expected number to be >=1'],
    [{ clients: 2.5 }, 'load.clients is 2.5: Invalid input: expected int, received number'],
    [{ mix: {} }, 'load.mix is {}: every weight is zero'],
    [{ mix: { put: 0 } }, 'load.mix is {"put":0}: every weight is zero'],
    [{ mix: { put: -1 } }, 'load.mix.put is -1: Too small: expected number to be >=0'],
    [{ ratePerSecond: 0 }, 'load.ratePerSecond is 0: Too small: expected number to be >=0.1'],
    [{ deadlineMs: -5 }, 'load.deadlineMs is -5: Too small: expected number to be >=1'],
    [{ prefix: 'a b' }, 'load.prefix is "a b": must be printable ASCII without spaces and `~`'],
  ])('%j', (input, problem) => {
    expect(() => loadSpec(input)).toThrow(`Invalid load: ${problem}.`);
  });

  test.each([
    [{ leases: { clients: 0 } }, 'load.leases.clients is 0: Too small: expected number to be >=1'],
    [
      { watches: { clients: 1.5 } },
      'load.watches.clients is 1.5: Invalid input: expected int, received number',
    ],
    [
      { compaction: { keepRevisions: -1 } },
      'load.compaction.keepRevisions is -1: Too small: expected number to be >=0',
    ],
    [{ defrag: { everyMs: 0 } }, 'load.defrag.everyMs is 0: Too small: expected number to be >=1'],
  ])('of background clients: %j', (input, problem) => {
    expect(() => loadSpec(input)).toThrow(`Invalid load: ${problem}.`);
  });

  test('anything else than `false` to switch a part off', () => {
    const input: object = { defrag: null };
    expect(() => loadSpec(input)).toThrow(
      'Invalid load: load.defrag is null: must be an object, or `false` to switch it off.',
    );
  });

  test('an unknown field of background clients', () => {
    const input: object = { leases: { client: 3 } };
    expect(() => loadSpec(input)).toThrow(
      'Invalid load: load.leases has no field `client`, did you mean `clients`.',
    );
  });

  test('an unknown field', () => {
    const input: object = { client: 3, mix: { putt: 1 } };
    expect(() => loadSpec(input)).toThrow(
      'Invalid load: load.mix has no field `putt`, did you mean `put`; ' +
        'load has no field `client`, did you mean `clients`.',
    );
  });
});
