import { execFileSync, execSync, spawnSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { localMembers, readMembers } from '../../src/backup/restore/planned-member.ts';
import type { RestorePlan } from '../../src/backup/restore/settle-plan.ts';
import { messageOf } from '../../src/lib/errors.ts';
import { eventually } from '../../src/lib/wait.ts';
import { refuseOccupied } from '../../src/repair/restore/local-folders.ts';
import { restoreLocal } from '../../src/repair/restore/restore-local.ts';
import { goldenSnapshot, temporaryFolder, written } from '../fixtures/snapshots.ts';

const etcdUser = 1234;
const isRoot = process.geteuid?.() === 0;

/** Creates the files that `etcdutl snapshot restore` creates. The database contains the arguments. */
const restores = `#!/bin/sh
for word; do case $word in --data-dir=*) made=\${word#*=}/member ;; esac; done
mkdir -p "$made/snap" "$made/wal"; echo "$*" >"$made/snap/db"; echo log >"$made/wal/0.wal"
`;

/** A machine with a backup and a tool, which ends with the line `last`. The members have their folders in `disk`. */
function machine(last = '') {
  const folder = temporaryFolder();
  onTestFinished(() => folder[Symbol.dispose]());
  const disk = join(folder.path, "etcd's disk");
  mkdirSync(disk);
  const bytes = goldenSnapshot('3.7.3');
  const path = written(folder.path, `${restores}${last}`, 'etcdutl');
  const snapshot = written(folder.path, bytes);
  for (const each of [folder.path, disk, path, snapshot]) chmodSync(each, 0o755);
  /** Each member is `DATA-DIR` or `DATA-DIR WAL-DIR`. */
  const planOf = (...members: string[]): RestorePlan => {
    const folders = members.map((text) => text.split(' ').map((name) => join(disk, name)));
    return {
      snapshot,
      sha256: bytes.subarray(-32).toString('hex'),
      members: readMembers(
        folders.map(([data], index) => `m${index + 1}=http://127.0.0.1:${index + 1}=${data}`),
        folders.flatMap(([, log], index) => (log ? `m${index + 1}=${log}` : [])),
      ),
      token: 'drill-test',
      tool: { kind: 'host', path, program: 'etcdutl', version: '3.7.3', environment: [] },
    };
  };
  const list = (name = ''): string[] => readdirSync(join(disk, name));
  const toolHasWritten = () =>
    eventually(
      { subject: 'the files of the tool', withinMs: 20_000, code: 3 },
      () => globSync('*/.drill-restoring/*/data/member/wal/0.wal', { cwd: disk })[0],
    );
  return { disk, planOf, list, toolHasWritten };
}

const restore = (
  plan: RestorePlan,
  verify: () => Promise<unknown> = async () => undefined,
  signal = new AbortController().signal,
) => restoreLocal(plan, verify, signal);

/** Restores in another process, after the statement `first`, with the statement `verify`. */
function restoreElsewhere(plan: RestorePlan, { first = '', verify = '' }) {
  const module = new URL('../../src/repair/restore/restore-local.ts', import.meta.url).href;
  const script = `import { restoreLocal } from '${module}';
    ${first};
    await restoreLocal(${JSON.stringify(plan)}, async () => { ${verify} }, new AbortController().signal);`;
  return spawnSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
}

test('leaves only the files of etcd, in private folders', async () => {
  const { disk, planOf, list } = machine();
  mkdirSync(join(disk, 'wal'));
  writeFileSync(join(disk, 'wal/.gitignore'), '');
  await restore(planOf('one', 'two wal'));
  expect(['', 'one', 'one/member', 'two', 'two/member', 'wal'].map((name) => list(name))).toEqual([
    ['one', 'two', 'wal'],
    ['member'],
    ['.gitignore', 'snap', 'wal'],
    ['member'],
    ['.gitignore', 'snap'],
    ['.gitignore', '0.wal'],
  ]);
  for (const name of list()) expect(statSync(join(disk, name)).mode & 0o777).toBe(0o700);
});

test('runs the tool during the verification, and ends it if that fails', async () => {
  const { planOf, list, toolHasWritten } = machine('exec sleep 600');
  const verify = () => toolHasWritten().then(() => Promise.reject(new Error('damaged')));
  await expect(restore(planOf('data wal'), verify)).rejects.toThrow('damaged');
  expect(list()).toEqual([]);
});

test('an interrupt ends the tool, and does not wait for the verification', async () => {
  const { planOf, list, toolHasWritten } = machine('exec sleep 600');
  const interrupt = new AbortController();
  const work = restore(planOf('data'), () => new Promise(() => undefined), interrupt.signal);
  await toolHasWritten();
  interrupt.abort(new Error('interrupted by SIGINT'));
  await expect(work).rejects.toThrow('interrupted by SIGINT');
  expect(list()).toEqual([]);
});

test('puts no member in place if the tool fails for one, and removes the parents that it created', async () => {
  const { planOf, list } = machine('case $* in *--name=m2*) exit 1 ;; esac');
  await expect(restore(planOf('srv/etcd/m1', 'srv/etcd/m2'))).rejects.toThrow('exit code 1');
  expect(list()).toEqual([]);
});

test('puts nothing in place if the snapshot is not the one of the plan', async () => {
  const { planOf, list } = machine();
  const plan = { ...planOf('data'), sha256: '0'.repeat(64) };
  await expect(restore(plan)).rejects.toThrow('was replaced while drill used it');
  expect(list()).toEqual([]);
});

test('puts nothing in place if one etcd was started meanwhile', async () => {
  const { disk, planOf, list } = machine();
  const start = async () => mkdirSync(join(disk, 'two/member'));
  await expect(restore(planOf('one', 'two wal'), start)).rejects.toThrow(
    'its etcd was probably started, and serves no keys',
  );
  expect([list(), list('two')]).toEqual([['two'], ['member']]);
});

test('refuses a second restore into a folder, and lets the first one finish', async () => {
  const { disk, planOf, list } = machine();
  const second = { ...planOf('data'), token: 'drill-second' };
  await restore(planOf('data'), () =>
    expect(restore(second)).rejects.toMatchObject({
      code: 3,
      message: `Another restore is writing to the data directory ${disk}/data of m1. Wait until it has ended, or stop it and run the command again.`,
    }),
  );
  await expect(restore(second)).rejects.toThrow('is not empty');
  expect(list('data')).toEqual(['member']);
  expect(readFileSync(join(disk, 'data/member/snap/db'), 'utf8')).toContain('drill-test');
});

test('restores after `kill -9`, and takes nothing from the killed restore', async () => {
  const { disk, planOf, list, toolHasWritten } = machine();
  const killed = { ...planOf('data'), token: 'drill-killed' };
  const verify = "process.kill(process.pid, 'SIGKILL')";
  expect(restoreElsewhere(killed, { verify }).signal).toBe('SIGKILL');
  await toolHasWritten();
  // What a later kill leaves.
  for (const name of ['member.restored-by-hand/stale', 'member.before-by-hand'])
    mkdirSync(join(disk, 'data', name), { recursive: true });
  await restore(planOf('data'));
  expect([list('data'), list('data/member')]).toEqual([['member'], ['.gitignore', 'snap', 'wal']]);
  expect(readFileSync(join(disk, 'data/member/snap/db'), 'utf8')).toContain('drill-test');
});

test('Git takes none of the restored files, finished or not', async () => {
  const { disk, planOf, toolHasWritten } = machine();
  const git = (...words: string[]) => execFileSync('git', words, { cwd: disk, encoding: 'utf8' });
  git('init', '--quiet');
  const added = () => git('add', '--all', '--dry-run');
  const meanwhile = await restore(planOf('data wal'), () => toolHasWritten().then(added));
  expect([meanwhile, added()]).toEqual(['', '']);
});

// github.com/openshift/openshift-docs/issues/17036
test('the recommended command empties a data directory, and leaves it in place', async () => {
  const { disk, planOf, list } = machine();
  const check = async () => refuseOccupied(localMembers(planOf('data')));
  for (const old of ['data.old', 'data.old2']) {
    mkdirSync(join(disk, 'data/member'), { recursive: true });
    writeFileSync(join(disk, 'data/.env'), '');
    const [, command = 'false'] = /`(.*)`/.exec(await check().then(() => '', messageOf)) ?? [];
    execSync(command);
    expect([list('data'), list(old)]).toEqual([[], ['.env', 'member']]);
  }
});

const ownerOf = (path: string) => [statSync(path).uid, statSync(path).gid];

test.skipIf(!isRoot)(
  'restored files belong to the owner of the folder, or of the one above a new folder',
  async () => {
    const { disk, planOf } = machine();
    for (const name of ['home', 'wal']) mkdirSync(join(disk, name), { mode: 0o700 });
    chownSync(join(disk, 'home'), etcdUser, etcdUser);
    chownSync(join(disk, 'wal'), etcdUser + 1, etcdUser);
    await restore(planOf('home/new/m1 wal'));
    for (const path of ['..', '', 'member', 'member/snap', 'member/snap/db'])
      expect(ownerOf(join(disk, 'home/new/m1', path)), path).toEqual([etcdUser, etcdUser]);
    expect(ownerOf(join(disk, 'wal/0.wal'))).toEqual([etcdUser + 1, etcdUser]);
  },
);

test.skipIf(!isRoot)('another user restores into their own folders, below one of root', () => {
  const { disk, planOf, list } = machine();
  for (const name of ['data', 'wal']) mkdirSync(join(disk, name));
  const first = `process.setgroups([]); process.setgid(${etcdUser}); process.setuid(${etcdUser}); process.chdir('/')`;
  expect(restoreElsewhere(planOf('data wal'), { first }).status).toBe(1);
  for (const name of ['data', 'wal']) chownSync(join(disk, name), etcdUser, 0);
  const { status, stderr } = restoreElsewhere(planOf('data wal'), { first });
  expect(status, stderr).toBe(0);
  expect([list('data'), list('wal')]).toEqual([['member'], ['.gitignore', '0.wal']]);
});

test.skipIf(!isRoot)('refuses the folder of another user, unless root restores', () => {
  const { disk, planOf } = machine();
  mkdirSync(join(disk, 'data'), { mode: 0o777 });
  const refuse = () => refuseOccupied(localMembers(planOf('data')));
  expect(refuse).not.toThrow();
  process.seteuid?.(etcdUser);
  try {
    expect(refuse).toThrow(
      `The data directory ${disk}/data of m1 belongs to user 0, and only root can create files for another user: run the command as root, or as that user.`,
    );
  } finally {
    process.seteuid?.(0);
  }
});
