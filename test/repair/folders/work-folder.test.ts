import { mkdirSync, renameSync, symlinkSync } from 'node:fs';
import { expect, test } from 'vitest';
import { withWorkFolder } from '../../../src/repair/work-folder.ts';
import {
  copyOf,
  find,
  foldersOf,
  hostOf,
  type Hosts,
  newHosts,
  remove,
  useHosts,
} from './hosts.ts';
import {
  everywhere,
  interruptions,
  perform,
  performAll,
  restoredBy,
  serving,
  undoAll,
} from './perform.ts';
import { replace, restore, undo } from './repairs.ts';

// Members whose start script may delete their whole data folder.

useHosts();

const scriptedHosts = (): Hosts => ({ ...newHosts(), hasWorkFolders: true });

async function workFolderOn(hosts: Hosts, name: string): Promise<string | undefined> {
  const { member, files } = hostOf({ ...hosts, hasWorkFolders: false }, name);
  return (await withWorkFolder(member, files)).workFolder;
}

/** As the script does, while etcd is down. */
function deleteDataFolder(hosts: Hosts, name: string, data: string | undefined): void {
  hosts.running.delete(name);
  hosts.served.delete(`${name} ${data}`);
  remove(hosts, `${name}/it's data`);
}

test('an interrupted restore goes on or is undone, and keeps nothing in the data folders', async () => {
  const hosts = scriptedHosts();
  const first = await restore(hosts);
  const states = (await interruptions(hosts, first)).slice(0, -1);
  const begun = states.filter((each) => find(each, '*/*/restore-*').length > 0);
  expect(begun.length).toBeGreaterThan(12);
  for (const [index, each] of begun.entries()) {
    expect(find(each, "*/it's data/*").filter((path) => !path.endsWith('/member'))).toEqual([]);
    await (index % 2 === 0 ? perform(each, restore(each)) : undoAll(each, [first.id]));
    expect(serving(each)).toEqual(index % 2 === 0 ? restoredBy(first) : everywhere('old'));
  }
});

test('a restore can be undone after the scripts of most members have deleted their data folders', async () => {
  const hosts = scriptedHosts();
  const first = await perform(hosts, restore(hosts));
  for (const name of ['m1', 'm3']) deleteDataFolder(hosts, name, restoredBy(first)[0]);
  await perform(hosts, undo(hosts, { id: first.id }));
  expect(serving(hosts)).toEqual(everywhere('old'));
});

test('a restore ends well if a script deletes a data folder after the staging', async () => {
  const hosts = scriptedHosts();
  const first = await restore(hosts);
  const at = first.commands.findIndex(({ step }) => step === 'ready');
  await performAll(hosts, first.commands.slice(0, at));
  deleteDataFolder(hosts, 'm1', 'old');
  await perform(hosts, { commands: first.commands.slice(at) });
  expect(serving(hosts)).toEqual(restoredBy(first));
});

test('`replace` keeps the old data beside the data folder', async () => {
  const hosts = scriptedHosts();
  await perform(hosts, replace(hosts, 'm1'));
  expect(find(hosts, "m1/it's data.drill/member.replaced-*/snap/db")).toHaveLength(1);
});

test('the work folder stays where the earlier restores are, so that they can be undone', async () => {
  const hosts = newHosts();
  const beside = `${foldersOf(hosts, 'm1').dataFolder}.drill`;
  expect(await workFolderOn(hosts, 'm1')).toBe(beside);
  expect(find(hosts, 'm1/*')).toEqual(["m1/it's data"]);
  const inside = copyOf(hosts);
  await perform(inside, restore(inside));
  expect(await workFolderOn(inside, 'm1')).toBeUndefined();
  hosts.hasWorkFolders = true;
  await perform(hosts, restore(hosts));
  remove(hosts, "m1/it's data");
  expect(await workFolderOn(hosts, 'm1')).toBe(beside);
});

test('a data folder that is a link has no work folder, because it may lead to another disk', async () => {
  const hosts = newHosts();
  const { dataFolder } = foldersOf(hosts, 'm1');
  mkdirSync(`${hosts.root}/disk`);
  renameSync(dataFolder, `${hosts.root}/disk/data`);
  symlinkSync(`${hosts.root}/disk/data`, dataFolder);
  expect(await workFolderOn(hosts, 'm1')).toBeUndefined();
});
