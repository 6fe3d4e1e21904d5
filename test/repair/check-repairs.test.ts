import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { repairLines } from '../../src/cli/attach/repair-lines.ts';
import { repairNames } from '../../src/diagnosis/state/repairs.ts';
import { beginRepairChecks } from '../../src/repair/check-repairs.ts';
import type { Host } from '../../src/repair/hosts/host.ts';
import { spaceToStage } from '../../src/repair/restore/check-hosts.ts';
import { programShell } from '../../src/repair/shell.ts';
import { runCommand } from '../../src/repair/step.ts';
import { startFakePods } from '../fixtures/fake-pods.ts';
import { freePort } from '../fixtures/free-port.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

/** Puts these scripts first in PATH, and returns their folder. */
function withPrograms(scripts: (folder: string) => Record<string, string>): string {
  const folder = temporaryFolder();
  onTestFinished(() => {
    vi.unstubAllEnvs();
    folder[Symbol.dispose]();
  });
  mkdirSync(join(folder.path, 'bin'));
  for (const [name, script] of Object.entries(scripts(folder.path)))
    writeFileSync(join(folder.path, 'bin', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${join(folder.path, 'bin')}:${process.env['PATH']}`);
  return folder.path;
}

async function check(withinMs?: number) {
  const address = `127.0.0.1:${await freePort()}`;
  const places = ['h1', 'h2'].map((host) => ({ host, target: { member: host, address } }));
  return beginRepairChecks(places)(withinMs);
}

/** Each host is this machine, with a stopped unit. */
function withUnit(etcd: string, etcdutl: string): void {
  withPrograms((folder) => ({
    ssh: 'exec sh',
    pgrep: 'exit 1',
    systemctl: `case $* in
  list-unit-files*) echo etcd.service enabled ;;
  cat*) echo 'ExecStart=${folder}/bin/etcd --name m1 --initial-advertise-peer-urls http://m1:2380 --data-dir ${folder} --cert-file ${folder}/gone.pem' ;;
  *CanStart*) echo CanStart=yes ;;
esac`,
    etcd: `echo etcd Version: ${etcd}`,
    etcdutl: `echo etcdutl version: ${etcdutl}`,
  }));
}

test('goes on after an obstacle, and says for which repairs each one counts', async () => {
  withUnit('3.6.4', '3.5.21');
  const checks = await check(20_000);
  expect(checks[0]).toMatchObject({
    member: 'm1',
    obstacles: [
      {
        code: 'host',
        repairs: repairNames,
        message: expect.stringContaining('gone.pem is missing'),
      },
      { code: 'join', repairs: ['replace'], message: expect.stringContaining('is a script') },
      { code: 'tools', repairs: ['restore'], message: expect.stringContaining('etcdutl 3.5.21') },
    ],
    unchecked: ['the space depends on the database, and the member does not answer'],
  });
  expect(repairLines(repairNames, checks)[0]).toBe('Repairs none');
});

test('says that an old release cannot raise the revision', async () => {
  withUnit('3.5.9', '3.5.9');
  expect((await check(20_000))[0]?.obstacles.at(-1)).toEqual({
    code: 'revision',
    repairs: ['restore'],
    message:
      'etcd 3.5.9 cannot raise the revision, so a restore needs `--bump-revision 0` and a restart of every client that watches. Upgrade to 3.4.27 or 3.5.10, or later.',
  });
});

test('names the hook of a pod, and the toolbox that it lacks', async () => {
  const command = ['sh', '-c', 'etcdctl member remove $ID'];
  const lifecycle = { preStop: { exec: { command } } };
  await using pods = await startFakePods({ container: { lifecycle } });
  const [checks] = await beginRepairChecks([pods.placeOf('etcd-0')])(20_000);
  expect(checks?.obstacles.slice(0, 2)).toMatchObject([
    { code: 'unfit', message: expect.stringContaining('`preStop` hook may remove it') },
    { code: 'toolbox', message: expect.stringContaining('drill setup --toolbox') },
  ]);
  expect(pods.added).toEqual([]);
});

test('a host that refuses the connection, or hangs, is not checked', async () => {
  withPrograms(() => ({ ssh: 'case $* in *h1*) echo No route >&2 ;; *) exec sleep 3 ;; esac' }));
  const checks = await check(1000);
  expect(checks.flatMap(({ obstacles }) => obstacles)).toEqual([]);
  expect(repairLines(repairNames, checks)).toEqual([
    'Repairs unknown',
    '        Not checked: repairs of h1 (The SSH connection to h1 has ended: No route. Try `ssh h1 true`).',
    '        Not checked: repairs of h2 (the checks did not end in time).',
  ]);
});

test('a disk with room for a restore may be too tight to stage beside a running member', async () => {
  // 1000 MiB, of which 300 are free.
  const dataFolder = withPrograms(() => ({ df: 'echo disk 1024000 716800 307200 70% /' }));
  const member = { dataFolder, logFolder: `${dataFolder}/member/wal` };
  const host = { member, files: programShell('m1', ['sh']) } as Host;
  const stage = (mebibytes: number, sparePercent: number) =>
    runCommand(spaceToStage(host, mebibytes * 2 ** 20, { sparePercent }));
  await stage(80, 0);
  await stage(12, 15);
  await expect(stage(13, 15)).rejects.toThrow(
    `m1: ${dataFolder} has 300 MiB free, but the new data needs 151 MiB beside the old, and 15% of the disk must stay free. Free some space.`,
  );
});
