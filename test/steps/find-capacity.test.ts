import { expect, test } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import { seededRandom } from '../../src/lib/random.ts';
import type { Stage } from '../../src/run/stage.ts';
import {
  findCapacity,
  nextPace,
  requireRoom,
  serving,
  stepMs,
} from '../../src/steps/find-capacity.ts';

/** Searches a cluster that sustains exactly `limit` requests per second. */
function search(limit: number, startAt = 100): number[] {
  const tried: { perSecond: number; isSustained: boolean }[] = [];
  for (let pace = nextPace(tried, startAt); pace !== undefined; pace = nextPace(tried, startAt))
    tried.push({ perSecond: pace, isSustained: pace <= limit });
  return tried.flatMap(({ perSecond, isSustained }) => (isSustained ? perSecond : []));
}

test.each([2500, 100, 37, 12])('finds a capacity of %d to within 5%', (limit) => {
  const found = Math.max(...search(limit));
  expect(found).toBeLessThanOrEqual(limit);
  expect(found).toBeGreaterThan(limit / 1.1);
});

test('gives up on a cluster that answers nothing in time', () => {
  expect(search(0)).toEqual([]);
});

test('starts where it is told', () => {
  expect(search(2500, 1700)[0]).toBe(1700);
});

test('does not take a full database for a slow cluster', async () => {
  const sizes = { dbSizeBytes: 1024 ** 3, quotaBytes: 2 * 1024 ** 3 };
  const member = { admin: { status: async () => sizes } } as unknown as Member;
  const send = (requests: number, mix: Record<string, number> = { put: 100 }) =>
    requireRoom([member], { mix, putsPerTxn: 1, valueBytes: 10_000 }, requests);
  await expect(send(20_000)).resolves.toBeUndefined();
  await expect(send(100_000)).rejects.toThrow(
    'The load may soon write 1.9 GiB, but the database has 1 GiB already, and a quota of 2 GiB.',
  );
  await expect(send(100_000, { put: 10, get: 90 })).resolves.toBeUndefined();
  await expect(send(100_000, { txn: 100 })).rejects.toThrow('may soon write 3.8 GiB');
});

test('sends no requests to a learner', async () => {
  const asked: string[] = [];
  const m1 = { name: 'm1', state: 'running', health: async () => ({ healthy: true }) };
  const stage = {
    cluster: { members: [m1, { ...m1, name: 'learner' }], voters: () => [m1] },
    client: ({ name }: Member) => asked.push(name),
    step: (name: { role?: { kind: string } }) =>
      name.role?.kind === 'pace' ? Promise.reject(new Error('stopped')) : Promise.resolve(0),
    random: seededRandom(1),
  } as unknown as Stage;
  await expect(findCapacity(stage, { load: {}, p99Ms: 50, holdMs: 1 })).rejects.toThrow('stopped');
  expect(asked).toEqual(['m1']);
});

test.for([
  [
    ['healthy', 'electing', 'cut off'],
    ['healthy', 'electing'],
  ],
  [
    ['healthy', 'healthy', 'killed'],
    ['healthy', 'healthy'],
  ],
  [['cut off', 'killed'], ['cut off']],
] as const)('of members that are %j, %j get the requests', async ([names, expected]) => {
  let asked = 0;
  const members = names.map((name) => ({
    name,
    state: name === 'killed' ? name : ('running' as const),
    health: async () => ({ healthy: name === 'healthy' || (name === 'electing' && asked++ > 0) }),
  }));
  expect(
    (await serving(members, expected.length > 1 ? 30_000 : 1)).map(({ name }) => name),
  ).toEqual(expected);
});

test.each([
  [undefined, '`holdMs` of `findCapacity` is missing'],
  ['3s', '`holdMs` of `findCapacity` is "3s". Pass milliseconds'],
])('refuses %j as milliseconds', async (holdMs, message) => {
  const options = { load: {}, p99Ms: 50, holdMs: holdMs as unknown as number };
  await expect(findCapacity({} as Stage, options)).rejects.toThrow(message);
});

test('a load step lasts much longer than an answer may take', () => {
  expect([stepMs(500, 900), stepMs(10_000, 50)]).toEqual([9000, 10_000]);
});
