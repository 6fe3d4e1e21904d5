import { describe, expect, test } from 'vitest';
import { agreementOf } from '../../../src/diagnosis/data/agreement.ts';
import { beganEmptyAfter, isOverlooked } from '../../../src/diagnosis/data/began-empty.ts';
import { withNewestData } from '../../../src/diagnosis/data/newest.ts';

test('the newest data is on a member without a leader, not on the empty pair that has one', () => {
  const empty = { status: { revision: 1, leader: 'a' } };
  const full = { status: { revision: 250 } };
  expect(withNewestData([empty, empty, full, {}])).toEqual([full]);
});

describe('agreement', () => {
  /** Each copy is named after its content, and `?` agrees with everything. */
  const vote = (copies: string[], voters = copies.length) =>
    agreementOf(copies, {
      voters,
      differ: (one, other) => one !== other && ![one, other].includes('?'),
    });

  test('names the odd copy', () => {
    expect(vote(['a', 'b', 'a'])).toEqual({ kind: 'odd', majority: ['a', 'a'], odd: ['b'] });
  });

  test.each([
    ['same', ['a', 'a'], 3],
    ['tie', ['a', 'b'], 3],
    ['tie', ['a', 'a', 'b'], 5],
    ['unclear', ['a', '?', 'b'], 3],
  ])('is %s for %j of %i voters', (kind, copies, voters) => {
    expect(vote(copies, voters)).toMatchObject({ kind, odd: [] });
  });
});

describe('live data that began empty', () => {
  const copy = { keys: 250, lastWriteAtMs: 1000 };
  const later = { beganEmptyAtMs: 2000 };

  test('never had the keys of a copy whose last write came before', () => {
    expect(beganEmptyAfter([later, later], copy)).toBe(true);
  });

  test.each([
    ['one member began earlier', [later, { beganEmptyAtMs: 500 }], copy],
    ['it was restored', [{}, {}], copy],
    ['no member was read', [], copy],
    ['the copy has no keys', [later], { ...copy, keys: 0 }],
  ])('is no loss if %s', (_, live, other) => {
    expect(beganEmptyAfter(live, other)).toBe(false);
  });

  test('has overlooked a folder only if that has more keys', () => {
    expect(isOverlooked(copy, { ...later, keys: 3 })).toBe(true);
    expect(isOverlooked(copy, { ...later, keys: 250 })).toBe(false);
  });
});
