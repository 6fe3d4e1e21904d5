import { expect, test } from 'vitest';
import type { Stage } from '../../src/run/stage.ts';
import { loadScenarios } from '../../src/run/load-scenarios.ts';
import type { Member } from '../../src/cluster/member.ts';
import { catchUpBySnapshot } from '../../src/steps/catch-up-by-snapshot.ts';

test.each([
  'restore-one-member',
  'single-node-restore',
  'corruption',
  'auth',

  'regression/15247',
])('%s takes no member that the quorum needs', async (name) => {
  const [loaded] = await loadScenarios([name]);
  const stage = { cluster: { members: ['m1', 'm2'] }, parameters: {} } as unknown as Stage;
  await expect(loaded?.scenario.timeline({ ...stage, parameters: {} })).rejects.toThrow(
    'The drill needs a majority without one member, but the cluster has only 2. Start a larger cluster with `--members`.',
  );
});

test.each([{ change: 'kill' }, { verify: true }])(
  '`backup` with %j needs a majority without one',
  async (parameters) => {
    const [loaded] = await loadScenarios(['backup']);
    const stage = { cluster: { members: ['m1', 'm2'] }, parameters };
    await expect(loaded?.scenario.timeline(stage as never)).rejects.toThrow('needs a majority');
  },
);

test.each([
  ['follower', 1000, 'needs a majority'],
  ['follower', 999, 'far enough'],
  ['leader', 1000, 'far enough'],
])('`flapping` cuts off one of two members, the %s, for %d ms: %s', async (target, on, end) => {
  const [loaded] = await loadScenarios(['flapping']);
  const stage = {
    cluster: { members: ['m1', 'm2'] },
    parameters: { target, on },
    electionMs: 1000,
    trigger: () => expect.unreachable('far enough'),
  };
  await expect(loaded?.scenario.timeline(stage as never)).rejects.toThrow(end);
});

test('no follower is isolated to fall behind if the quorum needs it', async () => {
  const stage = { cluster: { members: ['m1', 'm2'] } } as unknown as Stage;
  await expect(catchUpBySnapshot(stage, {} as Member)).rejects.toThrow('needs a majority');
});

test('`zones` needs a member in the distant region', async () => {
  const [loaded] = await loadScenarios(['zones']);
  const stage = { cluster: { members: [{ zone: 'a' }, { zone: 'b' }] }, parameters: {} };
  await expect(loaded?.scenario.timeline(stage as never)).rejects.toThrow('three regions');
});

test.each([
  [['m1', 'm2'], { state: 'dead', target: 'leader', order: 'remove-first' }],
  [['m1'], { state: 'alive', target: 'follower', order: 'add-first' }],
  [['m1'], { state: 'alive', target: 'leader', order: 'remove-first' }],
])('`member-replace` refuses %j with %j', async (members, parameters) => {
  const [loaded] = await loadScenarios(['member-replace']);
  const stage = { cluster: { members }, parameters };
  await expect(loaded?.scenario.timeline(stage as never)).rejects.toThrow('needs a majority');
});

test.each([
  ['leader-transfer', { how: 'kill' }],
  ['disaster', { way: 'both', survivor: 'behind' }],
])('`%s` with %j takes no member that the quorum needs', async (name, parameters) => {
  const [loaded] = await loadScenarios([name]);
  const stage = { cluster: { members: ['m1', 'm2'] }, parameters };
  await expect(loaded?.scenario.timeline(stage as never)).rejects.toThrow('needs a majority');
});

test.each([
  [['m1'], [false]],
  [['m1', 'm2'], []],
])('`regression/18667` cannot show its bug with one member: %j', async (members, expected) => {
  const [loaded] = await loadScenarios(['regression/18667']);
  const triggers: boolean[] = [];
  const stage = {
    cluster: { members, leader: () => Promise.reject(new Error('far enough')) },
    trigger: (happened: boolean) => triggers.push(happened),
  };
  await expect(loaded?.scenario.timeline(stage as never)).rejects.toThrow('far enough');
  expect(triggers).toEqual(expected);
});

test('`backup` runs on two members if it verifies nothing', async () => {
  const [loaded] = await loadScenarios(['backup']);
  const stage = {
    cluster: { members: ['m1', 'm2'] },
    parameters: { change: 'move', verify: false },
    step: () => Promise.reject(new Error('far enough')),
  };
  await expect(loaded?.scenario.timeline(stage as never)).rejects.toThrow('far enough');
});
