import { expect, test } from 'vitest';
import { quorumGuard } from '../../../src/cluster/external/quorum-guard.ts';

const names = ['a', 'b', 'c'];

test('refuses the fault that takes the quorum away, also if an earlier one has begun it', () => {
  const guard = quorumGuard(names, false);
  const first = { down: ['a'] };
  guard.breaks('Stop a', first);
  expect(() => guard.breaks('Stop b', { down: ['b'] })).toThrow(/“Stop b” takes the quorum away/);
  guard.heals(first);
  guard.breaks('Stop b', { down: ['b'] });
});

test('counts cut links and stopped members together', () => {
  const guard = quorumGuard(names, false);
  guard.breaks('Cut a from b', { links: [['a', 'b'], ['b', 'a']] }); // oxfmt-ignore
  expect(() => guard.breaks('Stop c', { down: ['c'] })).toThrow(/--allow-quorum-loss/);
});

test('clients that are cut off take no quorum away', () => {
  const links = names.flatMap((from) => names.map((to): [string, string] => [from, to]));
  quorumGuard(names, false).breaks('Cut off clients', { links, scope: 'client' });
  expect(() => quorumGuard(names, false).breaks('Cut all', { links })).toThrow(/takes the quorum/);
});

test('the owner may allow it', () => {
  expect(() => quorumGuard(names, true).breaks('Stop all', { down: names })).not.toThrow();
});

test('a member that has never started counts, whatever the owner allows', () => {
  const guard = quorumGuard([...names, '7f'], true, ['7f']);
  expect(() => guard.breaks('Stop a', { down: ['a'] })).toThrow(
    '“Stop a” takes the quorum away, because members were added that have never started: 7f.',
  );
  quorumGuard([...names, 'd', '7f'], false, ['7f']).breaks('Stop a', { down: ['a'] });
});

test('adds up the delays of both directions and of several faults', () => {
  const guard = quorumGuard(['a', 'b'], false, [], 2000);
  guard.breaks('Delay a', { delays: [{ from: 'a', to: 'b', delayMs: 1500 }] });
  expect(() => guard.breaks('Delay b', { delays: [{ from: 'b', to: 'a', delayMs: 500 }] })).toThrow(
    /takes the quorum/,
  );
});

test('knows which members are cut, until the fault is reverted', () => {
  const guard = quorumGuard(['m1', 'm2', 'm3'], false);
  const cutMembers = () => ['m1', 'm2', 'm3'].filter((name) => guard.isCut(name));
  const cut = { links: [['m1', 'm2'] as [string, string]] };
  guard.breaks('Cut', cut);
  expect(cutMembers()).toEqual(['m1', 'm2']);
  guard.heals(cut);
  expect(cutMembers()).toEqual([]);
});

test('members of the majority are not cut by the isolation of another one', () => {
  const all = [...names, 'd', 'e'];
  const guard = quorumGuard(all, false);
  guard.breaks('Isolate e', { links: all.slice(0, -1).map((name) => ['e', name]) });
  guard.breaks('Cut off the clients of a', { links: [['clients', 'a']], scope: 'client' });
  expect(all.filter((name) => guard.isCut(name))).toEqual(['a', 'e']);
});
