import { expect, test } from 'vitest';
import { oldDataLines } from '../../../src/cli/restore/old-data-lines.ts';
import { DrillError } from '../../../src/lib/errors.ts';
import { performSteps } from '../../../src/repair/perform.ts';
import { CannotGoOn } from '../../../src/repair/step.ts';
import { plansIn } from '../../../src/repair/restore/progress.ts';
import { copyOf, find, names, newHosts, remove, useHosts, start, writeData } from './hosts.ts';
import { everywhere, perform, performAll, restoredBy, serving } from './perform.ts';
import { replace, restore, surveyOf, undo } from './repairs.ts';

useHosts();

test('staged data that somebody has deleted is staged again', async () => {
  const hosts = newHosts();
  const first = await perform(hosts, restore(hosts), 'stop');
  remove(hosts, '*/*/member.restored-*');
  await perform(hosts, restore(hosts));
  expect(serving(hosts)).toEqual(restoredBy(first));
});

test.for([
  ['ready', everywhere('old')],
  ['place', [undefined, undefined, undefined]],
] as const)(
  'if a staged log vanishes before the step %s, the restore ends there',
  async ([step, left]) => {
    const hosts = newHosts();
    const first = await restore(hosts);
    const at = first.commands.findIndex((each) => each.step === step);
    await performAll(hosts, first.commands.slice(0, at));
    remove(hosts, 'm2/the log.restored-*/*.wal');
    await expect(perform(hosts, { commands: first.commands.slice(at) })).rejects.toThrow(
      `m2: The restored data is missing in ${hosts.root}/m2/it's data.`,
    );
    expect(serving(hosts)).toEqual(left);
    await perform(hosts, restore(hosts));
    expect(serving(hosts)).toEqual(restoredBy(first));
  },
);

test('an undo decides by folders if the members have started empty, with the id of the old cluster', async () => {
  const hosts = newHosts();
  await perform(hosts, restore(hosts), 'start');
  remove(hosts, '{*/*/member,m2/the log/*}');
  for (const name of names) {
    writeData(hosts, name, 'empty');
    start(hosts, name);
  }
  await expect(restore(hosts)).rejects.toThrow(
    /m1 has lost its restored data since\.\ngo on: false/,
  );
  await perform(hosts, undo(hosts));
  expect(serving(hosts)).toEqual(everywhere('old'));
});

test('a member that a reboot has started between two renames is set aside, too', async () => {
  const hosts = newHosts();
  const first = await perform(hosts, restore(hosts), 'place');
  const again = await restore(hosts);
  const place = again.commands.findIndex(({ step }) => step === 'place');
  await performAll(hosts, again.commands.slice(0, place));
  // The lock is renewed, the old data moves, its folder is kept, and then the restored data would move.
  hosts.failingWrite = 4;
  await expect(perform(hosts, { commands: again.commands.slice(place) })).rejects.toThrow(
    'No space',
  );
  expect(find(hosts, 'm1/*/member')).toEqual([]);
  writeData(hosts, 'm1', 'empty');
  start(hosts, 'm1');
  await perform(hosts, restore(hosts));
  expect(serving(hosts)).toEqual(restoredBy(first));
  expect(find(hosts, 'm1/*/member.stray-*')).toHaveLength(1);
});

test('while a restore runs, other repairs are refused, and it ends well', async () => {
  const hosts = newHosts();
  const early = await restore(hosts, { backup: 'b' });
  const first = await restore(hosts);
  const at = first.commands.findIndex(({ step }) => step === 'ready');
  await performAll(hosts, first.commands.slice(0, at));
  const others = [
    restore(hosts),
    restore(hosts, { abandon: true }),
    undo(hosts),
    replace(hosts, 'm1'),
  ];
  for (const { commands } of [early, ...(await Promise.all(others))])
    await expect(performAll(hosts, commands)).rejects.toThrow(
      /^m1: Another repair is running: restore-on-.*-pid-\d+-\w+\. Wait until it ends\. If it hangs and you cannot end it, add --break-lock\.$/,
    );
  await perform(hosts, { commands: first.commands.slice(at) });
  expect(serving(hosts)).toEqual(restoredBy(first));
});

test('a repair whose lock was broken changes nothing more', async () => {
  const hosts = newHosts();
  const first = await restore(hosts);
  const at = first.commands.findIndex(({ step }) => step === 'stop');
  await performAll(hosts, first.commands.slice(0, at));
  await perform(hosts, undo(hosts, { breakLock: true }));
  await expect(perform(hosts, { commands: first.commands.slice(at) })).rejects.toThrow(
    'has lost its lock',
  );
  expect(serving(hosts)).toEqual(everywhere('old'));
});

test('a script does not run on top of a restore that began after it was printed, or after its own end', async () => {
  const hosts = newHosts();
  const script = await restore(hosts, { backup: 'b' });
  await perform(hosts, restore(hosts), 'stop');
  await expect(perform(hosts, script)).rejects.toThrow('Another restore has begun');
  await perform(hosts, restore(hosts));
  await perform(hosts, script);
  expect(serving(hosts)).toEqual(restoredBy(script));
  await expect(perform(hosts, script)).rejects.toThrow('This restore has ended');
});

test('an undo after a restore that failed before its first step leaves the one before alone', async () => {
  const hosts = newHosts();
  const first = await perform(hosts, restore(hosts));
  const failed = await restore(hosts, { backup: 'b' });
  await expect(undo(hosts, { backup: 'b' })).rejects.toThrow(
    new RegExp(
      `The latest restore is that of .*/a.db, not of .*/b.db.*--undo --id ${first.id}$`,
      's',
    ),
  );
  await expect(undo(hosts, { id: failed.id })).rejects.toThrow('there is nothing to undo');
  for (const flags of [{}, { backup: 'a' }])
    expect((await undo(hosts, flags)).commands).toEqual([]);
  await perform(hosts, undo(hosts, { id: first.id, backup: 'a' }));
  expect(serving(hosts)).toEqual(everywhere('old'));
});

test('restores are undone in turn, the latest first', async () => {
  const hosts = newHosts();
  const first = await perform(hosts, restore(hosts));
  const second = await perform(hosts, restore(hosts));
  await expect(undo(hosts, { id: first.id })).rejects.toThrow('first, because it came later');
  await perform(hosts, undo(hosts, { id: second.id }));
  expect(serving(hosts)).toEqual(restoredBy(first));
  expect((await undo(hosts)).commands).toEqual([]);
});

test('an undo starts only members with their old data, and needs a majority of them', async () => {
  const hosts = newHosts();
  const { id } = await perform(hosts, restore(hosts));
  const forget = (name: string): void => {
    remove(hosts, `${name}/*/member.before-*`);
    hosts.served.delete(`${name} old`);
  };
  const planned = await undo(hosts, { id });
  forget('m1');
  await expect(perform(hosts, planned)).rejects.toThrow(
    'The data from before the restore is missing',
  );
  expect(serving(hosts)).toEqual(restoredBy({ id: id ?? '', commands: [] }));
  const both = copyOf(hosts);
  await perform(hosts, undo(hosts, { id }));
  expect(serving(hosts)).toEqual([undefined, 'old', 'old']);
  remove(both, 'm3/*/member.before-*');
  await expect(undo(both, { id })).rejects.toThrow(
    /The old data of m1 and m3 .* is missing or incomplete.*--abandon/,
  );
});

test('an undo that starts too few members for a quorum is no pass', async () => {
  const hosts = newHosts();
  hosts.running.delete('m3');
  const { id } = await perform(hosts, restore(hosts));
  remove(hosts, 'm1/*/member.before-*');
  const { steps } = await undo(hosts, { id, withLeader: ['m1', 'm2'] });
  const judging = steps.find((step) => step.id === 'start')?.client;
  const result = await judging?.perform(new AbortController().signal, () => undefined);
  expect(result?.verdict?.status).toBe('inconclusive');
});

test('a member without data is restored, and stays stopped after an undo', async () => {
  const hosts = newHosts();
  hosts.running.delete('m2');
  hosts.served.delete('m2 old');
  remove(hosts, 'm2/*');
  const first = await perform(hosts, restore(hosts));
  expect(serving(hosts)).toEqual(restoredBy(first));
  await perform(hosts, undo(hosts, { id: first.id }));
  expect(serving(hosts)).toEqual(['old', undefined, 'old']);
  expect(find(hosts, 'm2/{*/member,the log/*}')).toEqual([]);
});

test.for([
  ['emptied', '{m1,m3}/*/member.before-*/*'],
  ['lost with its disk', '{m1,m3}/*/{member.before,restore}-*'],
] as const)(
  'a serving cluster is not stopped for an undo if most old data is %s',
  async ([, lost]) => {
    const hosts = newHosts();
    const { id } = await perform(hosts, restore(hosts));
    remove(hosts, lost);
    await expect(undo(hosts, { id })).rejects.toThrow('The old data of m1 and m3');
  },
);

test('the result names the old data and its logs, and the command that rescues late writes', async () => {
  const hosts = newHosts();
  const { id } = await perform(hosts, restore(hosts));
  const survey = await surveyOf(hosts);
  const [lines = []] = plansIn(survey).map((plan) => oldDataLines({ plan, survey }));
  const [log] = find(hosts, 'm2/*.before-*');
  expect(lines[1]).toContain(`The old log of m2 is in ${hosts.root}/${log},`);
  const old = `member.before-${id}`;
  expect(lines.at(-1)).toBe(
    `  drill rescue m1/${old} m2/${old} m3/${old} --wal-dir m2/${old}=m2/log --to rescued`,
  );
});

test.for(['stage', 'verify'])(
  'a backup that is found damaged in the step %s leaves nothing, and stops nothing',
  async (moment) => {
    const hosts = newHosts();
    const before = find(hosts, '*/{*,*/*}');
    const { promise: verification, reject } = Promise.withResolvers<never>();
    const { steps } = await restore(hosts, { verification });
    const started: string[] = [];
    const performing = performSteps(steps, {
      recorder: { nowMs: () => 0, write: () => undefined },
      signal: new AbortController().signal,
      onStart({ id }) {
        started.push(id);
        if (id === moment) reject(new DrillError('It is damaged.'));
      },
      onProgress: () => undefined,
      onEnd: () => undefined,
    });
    await expect(performing).rejects.toBeInstanceOf(CannotGoOn);
    expect(started.at(-1)).toBe(moment);
    expect(find(hosts, '*/{*,*/*}').filter((path) => !path.includes('drill-lock'))).toEqual(before);
    expect(serving(hosts)).toEqual(everywhere('old'));
  },
);
