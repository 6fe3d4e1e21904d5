import { beforeAll, describe, expect, test } from 'vitest';
import { DrillError } from '../../../src/lib/errors.ts';
import { type Random, seededRandom } from '../../../src/lib/random.ts';
import { plansIn } from '../../../src/repair/restore/progress.ts';
import { copyOf, find, type Hosts, names, newHosts, remove, useHosts } from './hosts.ts';
import {
  everywhere,
  interruptions,
  perform,
  performOne,
  restoredBy,
  serving,
  undoAll,
} from './perform.ts';
import { lapseLocks, type Repair, replace, restore, surveyOf, undo } from './repairs.ts';

// The real shell steps of `restore`, `--undo` and `replace`, on temporary folders. The rules are checked after every command.

useHosts();

describe('interrupted after each command', () => {
  let first: Repair;
  let states: Hosts[];
  let finished: Hosts;
  beforeAll(async () => {
    finished = newHosts();
    first = await restore(finished);
    // The last one is the finished restore.
    states = (await interruptions(finished, first)).slice(0, -1);
  });

  test('a restore goes on', async () => {
    expect(states.length).toBeGreaterThan(15);
    for (const hosts of states.map(copyOf)) {
      const isBegun = find(hosts, '*/*/restore-*').length > 0;
      const again = await perform(hosts, restore(hosts));
      expect(serving(hosts)).toEqual(restoredBy(isBegun ? first : again));
      expect(
        find(hosts, '*/{*,*/*,*/*/*}').filter((path) => /restored-\w+$|attempt|lock/.test(path)),
      ).toEqual([]);
    }
  });

  test('a restore is undone', async () => {
    for (const hosts of states.map(copyOf)) {
      await undoAll(hosts, [first.id]);
      expect(serving(hosts)).toEqual(everywhere('old'));
    }
  });

  test('another restore needs `--abandon`, and both can be undone', async () => {
    const begun = states.filter((hosts) => find(hosts, '*/*/restore-*').length > 0);
    for (const [index, hosts] of begun.map(copyOf).entries()) {
      await expect(restore(hosts, { backup: 'b' })).rejects.toThrow(
        `--undo --id ${first.id}\n--abandon`,
      );
      const second = await perform(hosts, restore(hosts, { backup: 'b', abandon: true }));
      expect(serving(hosts)).toEqual(restoredBy(second));
      if (index % 6 > 0) continue;
      await undoAll(hosts, [first.id, second.id]);
      expect(serving(hosts)).toEqual(everywhere('old'));
    }
  });

  test('an undo goes on, and a restore comes between only with `--abandon`', async () => {
    const hosts = copyOf(finished);
    const all = await interruptions(hosts, await undo(hosts, { id: first.id }));
    const begun = all.filter((each) => find(each, '*/*/*/undoing').length > 0);
    expect(begun.length).toBeGreaterThan(10);
    for (const [index, each] of begun.entries()) {
      if (index % 5 === 0 && find(each, '*/*/*/undone').length === 0) {
        const other = copyOf(each);
        await expect(restore(other)).rejects.toThrow('it is partly undone');
        const second = await perform(other, restore(other, { abandon: true }));
        expect(serving(other)).toEqual(restoredBy(second));
      }
      await perform(each, undo(each));
      expect(serving(each)).toEqual(everywhere('old'));
    }
  });

  test('`replace` goes on, or the restore before it is undone', async () => {
    const hosts = copyOf(finished);
    const all = await interruptions(hosts, await replace(hosts, 'm2'));
    expect(all.length).toBeGreaterThan(3);
    for (const each of all) {
      const other = copyOf(each);
      await undoAll(other, [first.id]);
      expect(serving(other)).toEqual(everywhere('old'));
      await perform(each, replace(each, 'm2'));
      expect(serving(each)[1]).toMatch(/^joined/);
    }
  });
});

describe('with vanishing folders, failing writes and two repairs at once', () => {
  const seeds = Array.from({ length: Number(process.env['DRILL_FUZZ'] ?? 4) }, (_, seed) => seed);

  test.for(seeds)('seed %i ends restored, and can be undone', async (seed) => {
    const random = seededRandom(seed);
    const hosts = newHosts();
    const ids: (string | undefined)[] = [];
    for (let round = 0; round < 3; round++) await turmoil(hosts, random, ids);
    const last = await perform(hosts, restore(hosts, { abandon: true }));
    expect(serving(hosts)).toEqual(restoredBy(last));
    await undoAll(
      hosts,
      plansIn(await surveyOf(hosts))
        .map(({ id }) => id)
        .toReversed(),
    );
    for (const data of serving(hosts)) expect(data ?? 'stopped').toMatch(/^(?:old|joined|stopped)/);
    expect(serving(hosts).filter(Boolean).length).toBeGreaterThanOrEqual(2);
  });
});

/** Plans two repairs, the second at some moment of the first, and runs their commands in any order until both end or fail. */
async function turmoil(hosts: Hosts, random: Random, ids: (string | undefined)[]): Promise<void> {
  const queues: Repair['commands'][number][][] = [];
  const plan = async (): Promise<void> => {
    const repair = await unlessRefused(anyRepair(hosts, random, ids.at(-1)));
    if (repair?.id && !ids.includes(repair.id)) ids.push(repair.id);
    if (repair) queues.push([...repair.commands]);
  };
  await plan();
  const secondAt = random.integer(30);
  for (let turn = 0; queues.some((queue) => queue.length > 0); turn++) {
    if (turn === secondAt) await plan();
    const [queue = []] = random.sample(
      queues.filter(({ length }) => length > 0),
      1,
    );
    const [command] = queue.splice(0, 1);
    if (command === undefined) break;
    if (random.integer(40) === 0)
      remove(hosts, `${random.sample(names, 1)[0]}/{*,*/member}.restored-*`);
    if (random.integer(command.step === 'place' || command.step === 'return' ? 4 : 40) === 0)
      hosts.failingWrite = 1 + random.integer(12);
    if ((await unlessRefused(performOne(hosts, command).then(() => true))) === undefined)
      queue.length = 0;
    hosts.failingWrite = undefined;
  }
  lapseLocks(hosts);
}

function anyRepair(hosts: Hosts, random: Random, latest: string | undefined): Promise<Repair> {
  const flags = { breakLock: random.integer(3) === 0 };
  const hasQuorum = hosts.running.has('m1') && hosts.running.has('m3');
  const repairs = [
    () => restore(hosts, flags),
    () => restore(hosts, flags),
    () => restore(hosts, { ...flags, backup: 'b', abandon: true }),
    () => (latest ? undo(hosts, { ...flags, id: latest }) : restore(hosts, flags)),
    () => (hasQuorum ? replace(hosts, 'm2', flags) : restore(hosts, flags)),
  ];
  return (repairs[random.integer(repairs.length)] ?? (() => restore(hosts)))();
}

const unlessRefused = <T>(work: Promise<T>): Promise<T | undefined> =>
  work.catch((error: unknown) => {
    if (error instanceof DrillError) return undefined;
    throw error;
  });
