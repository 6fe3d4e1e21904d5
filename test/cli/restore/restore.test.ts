import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { drill, drillHere } from '../../fixtures/drill.ts';
import { freePort } from '../../fixtures/free-port.ts';
import { hostWithoutDocker } from '../../fixtures/host-without-docker.ts';
import { temporaryFolder, withPeers, written } from '../../fixtures/snapshots.ts';

/** A backup of one member at this port, and a tool that writes down its arguments instead of a database. */
function hostWith(port: number, version = '3.7.3') {
  const folder = temporaryFolder();
  onTestFinished(() => folder[Symbol.dispose]());
  const peerUrl = `http://127.1:${port}`;
  const file = written(folder.path, withPeers(peerUrl));
  const dataDir = join(folder.path, 'data');
  const tool = join(folder.path, 'etcdutl');
  const script = `#!/bin/sh
echo etcdutl version: ${version}
for word; do case $word in --data-dir=*)
  made=\${word#*=}/member
  mkdir -p "$made/snap" "$made/wal"; touch "$made/snap/db" "$made/wal/0.wal"; echo "$*" >"$made/arguments"
esac; done`;
  writeFileSync(tool, script, { mode: 0o700 });
  const words = ['restore', file, '--member', `default=${peerUrl}=${dataDir}`, '--etcdutl', tool];
  return { file, dataDir, restore: (...more: string[]) => drillHere([...words, ...more]) };
}

/** The arguments of the last command in a plan. */
const commandOf = (plan: string): string[] =>
  plan.split('\n').at(-1)?.trim().split(' ').slice(1) ?? [];

/** A port at which connections time out: its process is stopped, and its queue is full. */
async function silentPort(): Promise<number> {
  const port = await freePort();
  const script = `require('net').createServer().listen({ port: ${port}, host: '127.0.0.1', backlog: 1 }, () => {
    require('fs').writeSync(1, 'listening');
    process.kill(process.pid, 'SIGSTOP');
  })`;
  const server = spawn(process.execPath, ['-e', script]);
  onTestFinished(() => void server.kill('SIGKILL'));
  await once(server.stdout, 'data');
  for (let queued = 0; queued < 2; queued += 1) {
    const socket = connect(port, '127.0.0.1');
    onTestFinished(() => void socket.destroy());
    await once(socket, 'connect');
  }
  return port;
}

test('restores beside a member that times out only once it is confirmed as stopped', async () => {
  const port = await silentPort();
  const { dataDir, restore } = hostWith(port);
  expect(await restore('--yes')).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining(
      `No answer from 127.1:${port}, so the old cluster may still be running there. Make sure that etcd is stopped or its host is switched off, and run again with \`--old-cluster-stopped\`.`,
    ),
  });
  expect(existsSync(dataDir)).toBe(false);
  const command = commandOf((await restore()).stdout);
  expect(command).toContain('--old-cluster-stopped');
  expect(await drillHere(command)).toMatchObject({ exitCode: 0 });
  expect(existsSync(join(dataDir, 'member'))).toBe(true);
}, 30_000);

test('needs no confirmation for a member that refuses connections', async () => {
  const { stdout } = await hostWith(await freePort()).restore();
  expect(commandOf(stdout)).toContain('--yes');
  expect(stdout).not.toContain('--old-cluster-stopped');
});

test('refuses a data directory that is not empty, even for a plan', async () => {
  const { dataDir, restore } = hostWith(await freePort());
  mkdirSync(join(dataDir, 'member'), { recursive: true });
  expect(await restore()).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining(
      `The data directory ${dataDir} of default is not empty (it has member), and a restore never overwrites files: stop its etcd and move them away (\`mkdir ${dataDir}.old && mv ${dataDir}/* ${dataDir}.old\`), or name another.`,
    ),
  });
});

test('puts nothing in place if the tool accepts a damaged backup', async () => {
  const { file, dataDir, restore } = hostWith(await freePort());
  const bytes = readFileSync(file);
  writeFileSync(file, bytes.fill(0, bytes.length - 32));
  expect(await restore('--yes')).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining('is damaged: its SHA-256 is'),
  });
  expect(existsSync(dataDir)).toBe(false);
});

const argumentsIn = (dataDir: string): string =>
  readFileSync(join(dataDir, 'member/arguments'), 'utf8');

test.each([
  [[], /--bump-revision=\d{13,} --mark-compacted\n$/],
  [['--mark-compacted'], /--bump-revision=\d{13,} --mark-compacted\n$/],
  [['--bump-revision', '1000'], /--bump-revision=1000 --mark-compacted\n$/],
  [['--bump-revision', '1000', '--mark-compacted'], /--bump-revision=1000 --mark-compacted\n$/],
  [['--bump-revision', '0'], /--data-dir=\S+\n$/],
])('with the flags %j, the tool gets %s', async (flags, end) => {
  const { dataDir, restore } = hostWith(await freePort());
  expect(await restore(...flags, '--yes')).toMatchObject({ exitCode: 0 });
  expect(argumentsIn(dataDir)).toMatch(end);
});

test('refuses to mark a revision as compacted that it does not raise', async () => {
  const { restore } = hostWith(await freePort());
  expect(await restore('--bump-revision', '0', '--mark-compacted')).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining(
      '`--mark-compacted` needs a raised revision: remove it, or `--bump-revision 0`.',
    ),
  });
});

test('gives every host the same bump, and restores only some members only with it', async () => {
  const { dataDir, restore } = hostWith(await freePort());
  const other = ['--member', `m2=http://127.0.0.1:${await freePort()}`];
  expect(await restore(...other, '--token', 'drill-token', '--yes')).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining(
      '`--yes` for only some members needs `--bump-revision`: each host would choose another value, and the members would differ. Run the command without `--yes` first: the plan has the command for each host, with one value. If other hosts are restored already, use their value, or `--bump-revision 0` if they had none.',
    ),
  });
  const { stdout } = await restore(...other);
  const [there, here] = stdout.match(/(?<=--bump-revision )\d+/g) ?? [];
  expect(there).toBe(here);
  expect(await drillHere(commandOf(stdout))).toMatchObject({ exitCode: 0 });
  expect(argumentsIn(dataDir)).toContain(`--bump-revision=${here} --mark-compacted`);
});

test('takes the revision back with a tool that cannot raise it only if that is confirmed', async () => {
  const { dataDir, restore } = hostWith(await freePort(), '3.5.9');
  expect(await restore('--yes')).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining(
      'etcd 3.5.9 cannot raise the revision, so clients that watch would miss changes without an error. Name a newer tool with `--etcdutl` or `--etcd`, or run again with `--bump-revision 0` and restart those clients afterwards.',
    ),
  });
  const { stdout } = await restore();
  expect(stdout).toContain(
    '  WARNING: the revision goes back to 10, because etcd 3.5.9 cannot raise it: restart all clients that watch, or they miss changes without an error\n',
  );
  expect(await drillHere(commandOf(stdout))).toMatchObject({ exitCode: 0 });
  expect(argumentsIn(dataDir)).not.toContain('--bump-revision');
});

test.skipIf(process.getuid?.() !== 0)(
  'installs and starts no Docker on a host without a tool',
  async () => {
    using folder = temporaryFolder();
    const peerUrl = `http://127.1:${await freePort()}`;
    const file = written(folder.path, withPeers(peerUrl));
    const host = hostWithoutDocker(folder.path);
    const ended = await drill(
      ['restore', file, '--member', `default=${peerUrl}=${folder.path}/data`, '--yes'],
      host.options,
    );
    expect(ended).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining(
        'No Docker Engine is running on this machine, and a restore neither installs nor starts one. Name the `etcdutl` of your etcd (before 3.5, its `etcdctl`) with `--etcdutl FILE`: it is in the same release archive and image as etcd.',
      ),
    });
    expect(host.called()).toEqual([]);
  },
  30_000,
);
