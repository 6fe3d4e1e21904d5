import { expect, test } from 'vitest';
import { endsOf, smaller } from '../../src/chaos/reduce.ts';
import type { Sequence } from '../../src/record/sequence.ts';

/** What remains of a sequence if `fails` decides. */
function shrunk(sequence: Sequence, fails: (sequence: Sequence) => boolean): Sequence {
  for (const candidate of smaller(sequence)) if (fails(candidate)) return shrunk(candidate, fails);
  return sequence;
}

const names = (sequence: Sequence): string[] => sequence.map(({ do: name }) => name);

const found: Sequence = [
  { at: 'recovery', do: 'stop', on: 'follower 1', for: '4s' },
  { at: '1s', do: 'delay', on: 'leader', for: '8s' },
  { at: 'recovery', do: 'pause', on: 'follower 2', for: '8s' },
  { at: '100ms', do: 'transfer', on: 'same' },
  { at: 'revert', do: 'defragment', on: 'same', for: '2s' },
  { at: 'recovery', do: 'kill', on: 'leader', for: '1s' },
];

test('leaves the two actions that it takes, as short as possible, on the same member', () => {
  const fails = (sequence: Sequence): boolean => {
    const at = sequence.findIndex(({ do: name }) => name === 'pause');
    return at >= 0 && names(sequence.slice(at)).includes('defragment');
  };
  expect(shrunk(found, fails)).toEqual([
    { at: 'recovery', do: 'pause', on: 'follower 2', for: '250ms' },
    { at: 'revert', do: 'defragment', on: 'same', for: '250ms' },
  ]);
});

test('an action keeps its member if the one that named it is removed', () => {
  const alone = shrunk(found, (sequence) => names(sequence).includes('defragment'));
  expect(alone).toEqual([{ at: 'recovery', do: 'defragment', on: 'follower 2', for: '250ms' }]);
});

test('tries the load alone only after a single action', () => {
  const last: Sequence = [{ at: 'recovery', do: 'transfer', on: 'follower 1' }];
  expect([...smaller(last)]).toEqual([[]]);
  expect(shrunk(found, () => true)).toEqual([]);
  for (const candidate of smaller(found)) expect(candidate.length).toBeGreaterThan(0);
});

test('tries the last groups first, and everything in the end', () => {
  expect([...endsOf(found)].map(names)).toEqual([
    ['kill'],
    ['pause', 'transfer', 'defragment', 'kill'],
    names(found),
  ]);
  expect([...endsOf(found.slice(0, 2))]).toEqual([found.slice(0, 2)]);
});

test('an action on the same member keeps the leader as its target', () => {
  const sequence = [
    { at: 'recovery', do: 'kill' },
    { at: 'revert', do: 'defragment', on: 'same' },
  ] as const;
  expect([...smaller(sequence)]).toContainEqual([
    { at: 'recovery', do: 'defragment', on: 'leader' },
  ]);
});
