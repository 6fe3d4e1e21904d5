import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { Cut } from '../../src/record/journal/events.ts';
import { effectOf, quorum } from '../../src/facts/quorum.ts';
import { five, isolate, onlyLinks, seven, membersDown, three } from '../fixtures/run-builder.ts';

test.each([
  [1, 1],
  [2, 2],
  [3, 2],
  [4, 3],
  [5, 3],
  [7, 4],
  [9, 5],
])('the quorum of %d members is %d', (members, expected) => expect(quorum(members)).toBe(expected));

describe('effectOf', () => {
  test('isolated leader: another member must be elected', () => {
    expect(effectOf(three, isolate(['m1']))).toEqual({
      quorum: 2,
      electable: ['m2', 'm3'],
      isolated: ['m1'],
      stranded: [],
      down: [],
      leadership: { kind: 'moves', from: 'm1', to: ['m2', 'm3'] },
    });
  });

  test('isolated follower: the leader stays', () => {
    expect(effectOf(three, isolate(['m3']))).toMatchObject({
      isolated: ['m3'],
      leadership: { kind: 'kept', leader: 'm1' },
    });
  });

  test('majority split up: no leader is possible', () => {
    const cut = onlyLinks([['m1', 'm2']], { members: five });
    expect(effectOf(five, cut)).toMatchObject({
      electable: [],
      isolated: five,
      leadership: { kind: 'impossible', from: 'm1' },
    });
  });

  test('leader in a minority of three of seven: the other four elect a new one', () => {
    const cut = isolate(['m1', 'm2', 'm3'], { members: seven });
    expect(effectOf(seven, cut)).toMatchObject({
      quorum: 4,
      isolated: ['m1', 'm2', 'm3'],
      leadership: { kind: 'moves', from: 'm1', to: ['m4', 'm5', 'm6', 'm7'] },
    });
  });

  test('bridge with the leader at one end: it stays, and the far end has no leader', () => {
    const bridge = onlyLinks([
      ['m1', 'm2'],
      ['m2', 'm3'],
    ]);
    expect(effectOf(three, bridge)).toEqual({
      quorum: 2,
      electable: three,
      isolated: [],
      stranded: ['m3'],
      down: [],
      leadership: { kind: 'kept', leader: 'm1' },
    });
  });

  test('star: the outer members have no quorum, but can follow the one in the centre', () => {
    const star = onlyLinks(
      ['m1', 'm2', 'm4', 'm5'].map((spoke): [string, string] => [spoke, 'm3']),
      { members: five },
    );
    expect(effectOf(five, star)).toMatchObject({
      electable: ['m3'],
      isolated: [],
      leadership: { kind: 'moves', from: 'm1', to: ['m3'] },
    });
  });

  test('a link that is cut in one direction counts as cut', () => {
    const oneWay: Cut = {
      links: [
        ['m1', 'm2'],
        ['m3', 'm1'],
      ],
      scope: 'all',
      leader: 'm1',
      term: 2,
    };
    expect(effectOf(three, oneWay).isolated).toEqual(['m1']);
  });

  test('clients cut off: the leader stays, because Raft is not affected', () => {
    expect(effectOf(three, isolate(['m1'], { scope: 'client' }))).toMatchObject({
      isolated: [],
      leadership: { kind: 'kept', leader: 'm1' },
    });
  });

  test('no leader before the fault: any electable member may be elected', () => {
    expect(effectOf(three, isolate(['m3'], { leader: null })).leadership).toEqual({
      kind: 'moves',
      from: null,
      to: ['m1', 'm2'],
    });
  });

  test('leader killed: another member must be elected', () => {
    expect(effectOf(three, membersDown(['m1']))).toEqual({
      quorum: 2,
      electable: ['m2', 'm3'],
      isolated: [],
      stranded: [],
      down: ['m1'],
      leadership: { kind: 'moves', from: 'm1', to: ['m2', 'm3'] },
    });
  });

  test('majority killed: the remaining members are isolated, including the leader', () => {
    expect(effectOf(three, membersDown(['m2', 'm3']))).toMatchObject({
      electable: [],
      isolated: ['m1'],
      down: ['m2', 'm3'],
      leadership: { kind: 'impossible', from: 'm1' },
    });
  });

  test('only member killed: no leader is possible', () => {
    expect(effectOf(['m1'], membersDown(['m1'])).leadership).toEqual({
      kind: 'impossible',
      from: 'm1',
    });
  });

  test('matches a brute-force definition for any partition of up to seven members', () => {
    fc.assert(
      fc.property(anyCut, ({ members, cut }) => {
        const effect = effectOf(members, cut);
        const leaders = members.filter((member) => someMajority(members, cut, member));
        expect(effect.electable).toEqual(leaders);
        expect(effect.isolated).toEqual(
          members
            .filter((member) => !cut.down?.includes(member))
            .filter((member) => !leaders.some((leader) => whole(cut, member, leader))),
        );
        expect(effect.leadership.kind).toBe(
          leaders.length === 0
            ? 'impossible'
            : leaders.includes(cut.leader ?? '')
              ? 'kept'
              : 'moves',
        );
      }),
      { numRuns: 500, seed: 1 },
    );
  });
});

const anyCut = fc
  .integer({ min: 1, max: 7 })
  .map((size) => seven.slice(0, size))
  .chain((members) =>
    fc.record({
      members: fc.constant(members),
      cut: fc.record({
        links: fc.array(fc.tuple(fc.constantFrom(...members), fc.constantFrom(...members))),
        down: fc.subarray([...members]),
        scope: fc.constantFrom<Cut['scope']>('peer', 'all'),
        leader: fc.option(fc.constantFrom(...members)),
        term: fc.constant(2),
      }),
    }),
  );

/** By definition: more than half of the members have an intact link to the leader. */
function someMajority(members: readonly string[], cut: Cut, leader: string): boolean {
  for (let set = 0; set < 2 ** members.length; set += 1) {
    const chosen = members.filter((_, index) => (set >> index) % 2 === 1);
    const majority = chosen.length * 2 > members.length;
    if (majority && chosen.includes(leader) && chosen.every((one) => whole(cut, one, leader))) {
      return true;
    }
  }
  return false;
}

function whole({ links, down = [] }: Cut, one: string, other: string): boolean {
  if (down.includes(one) || down.includes(other)) return false;
  if (one === other) return true;
  return !links.some(
    ([from, to]) => (from === one && to === other) || (from === other && to === one),
  );
}
