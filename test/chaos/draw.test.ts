import { describe, expect, test } from 'vitest';
import { type Draw, combinationsOf, drawSequence, timesWithin } from '../../src/chaos/draw.ts';
import { possibleOn, repertoire } from '../../src/chaos/repertoire.ts';
import { guarded } from '../../src/cluster/external/guard-faults.ts';
import { seededRandom } from '../../src/lib/random.ts';
import { action } from '../../src/record/sequence.ts';

const possible = Object.keys(repertoire);
const draw = (seed: number, more: Partial<Draw> = {}) =>
  drawSequence({
    random: seededRandom(seed),
    possible,
    members: 3,
    lastsMs: 60_000,
    together: 3,
    known: [],
    ...more,
  });
const seeds = Array.from({ length: 60 }, (_, seed) => seed);
const sequences = seeds.map((seed) => draw(seed));

test('a seed always gives the same sequence, which the journal can hold', () => {
  expect(draw(7)).toEqual(draw(7));
  expect(draw(7)).not.toEqual(draw(8));
  for (const each of sequences.flat()) expect(action.parse(each)).toEqual(each);
});

test('begins when the cluster has recovered, and takes about as long as asked', () => {
  for (const sequence of sequences) {
    expect(sequence[0]?.at).toBe('recovery');
    const groups = sequence.filter(({ at }) => at === 'recovery').length;
    expect(groups).toBeGreaterThanOrEqual(5);
    expect(groups).toBeLessThanOrEqual(15);
  }
});

test('does one thing at a time if asked', () => {
  for (const each of draw(1, { together: 1 })) expect(each.at).toBe('recovery');
});

test('rarely takes a quorum away', () => {
  const byChance = seeds.map((seed) => draw(seed, { known: undefined }));
  const groups = [...sequences, ...byChance].flatMap((sequence) => {
    const starts = sequence.flatMap(({ at }, index) => (at === 'recovery' ? [index] : []));
    return starts.map((from, index) => sequence.slice(from, starts[index + 1]));
  });
  const risky = groups.filter(
    (group) =>
      group.filter(
        ({ do: name, on, at }) =>
          repertoire[name]?.takesMember && on !== 'same' && at !== 'revert' && at !== 'snapshot',
      ).length > 1,
  );
  expect(risky.length).toBeGreaterThan(0);
  expect(risky.length / groups.length).toBeLessThan(0.2);
});

test('stops no member that is already frozen or down', () => {
  for (const sequence of sequences)
    for (const [index, next] of sequence.entries()) {
      const before = sequence.slice(0, index);
      const own = before.slice(before.findLastIndex(({ on }) => on !== 'same'));
      const isDown = own.slice(0, -1).some(({ do: name }) => repertoire[name]?.stopsProcess);
      if (next.on === 'same' && isDown) expect(['defragment', 'snapshot']).toContain(next.do);
    }
});

test('removes only members that it has added', () => {
  for (const sequence of sequences) {
    let extra = 0;
    for (const { do: name } of sequence) {
      if (name === 'add-member') extra += 1;
      if (name === 'remove-member') extra -= 1;
      expect(extra).toBeGreaterThanOrEqual(0);
    }
  }
});

test('prefers combinations that no run had', () => {
  const distinct = (learn: boolean): number => {
    const known: string[] = [];
    for (const seed of seeds)
      known.push(...combinationsOf(draw(seed, { known: learn ? known : undefined })));
    return new Set(known).size;
  };
  expect(distinct(true)).toBeGreaterThan(1.2 * distinct(false));
});

test('acts on a line of the log only after an operation that logs it', () => {
  const causes = sequences.flatMap((sequence) =>
    sequence.flatMap(({ at }, index) =>
      at.startsWith('log:') ? `${sequence[index - 1]?.do} ${at}` : [],
    ),
  );
  expect([...new Set(causes)].toSorted()).toEqual([
    'compact log:compact tree index',
    'compact log:finished scheduled compaction',
    'defragment log:defragmenting',
    'fall-behind log:applying snapshot',
    'fall-behind log:receiving database snapshot',
    'snapshot log:sending database snapshot to client',
  ]);
});

test('draws the slow watcher', () => {
  expect(sequences.flat().map(({ do: name }) => name)).toContain('slow-watch');
});

test('leaves moments to chance if asked', () => {
  for (const { at } of seeds.flatMap((seed) => draw(seed, { known: undefined })))
    expect(at).toMatch(/^(recovery|\d+ms)$/);
});

test('repeats a short sequence, but not what changes the cluster for good', () => {
  const kill = { at: 'recovery', do: 'kill', on: 'leader', for: '2s' } as const;
  expect(timesWithin(30_000, [kill])).toBe(5);
  expect(timesWithin(30_000, [kill, kill])).toBe(2);
  expect(timesWithin(1000, [kill])).toBe(1);
  expect(timesWithin(30_000, [{ ...kill, at: '0ms' }])).toBe(5);
  expect(timesWithin(30_000, [kill, { at: '1s', do: 'add-member' }])).toBe(1);
  expect(timesWithin(30_000, [kill, { at: '1s', do: 'upgrade', on: 'leader' }])).toBe(1);
});

describe('what is possible', () => {
  const member = { image: { version: '3.7.3', reference: '', source: '' } };

  test('on clusters that drill did not start: only what reverts itself', () => {
    const shared = possibleOn({ isShared: true, members: [member, member] as never });
    expect(shared.toSorted()).toEqual(['delay', 'loss', 'partition', 'pause', 'reset']);
  });

  test('on hosts without `tc`: neither delay nor loss', () => {
    const hosts = [{ name: 'a', lacks: { tc: 'the host has no `tc`' } }];
    const cluster = guarded({ isShared: true, members: [member, member] } as never, hosts as never, {} as never); // oxfmt-ignore
    expect(possibleOn(cluster).toSorted()).toEqual(['partition', 'pause', 'reset']);
  });

  test('a single member has no links', () => {
    expect(possibleOn({ isShared: true, members: [member] as never })).toEqual(['pause']);
  });

  test('an upgrade needs a member with a newer etcd', () => {
    const older = { image: { ...member.image, version: '3.6.16' } };
    const on = (...members: readonly object[]) =>
      possibleOn({ isShared: false, members: members as never });
    expect(on(member, member)).not.toContain('upgrade');
    expect(on(member, older)).toContain('upgrade');
    expect(on(member)).not.toContain('disk-stall');
  });
});

test.each([
  ['add-member', ['add-member']],
  ['remove-member', []],
])('ends when %s, the only action, is no longer possible', (name, drawn) => {
  expect(draw(1, { possible: [name] }).map((each) => each.do)).toEqual(drawn);
});
