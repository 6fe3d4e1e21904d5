/** @module-tag long */
import { readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { docker, onEngine } from '../fixtures/docker/docker.ts';
import { type Run, drill, endingWithReasons, startRun } from '../fixtures/drill.ts';
import { passedUnlessStalled } from '../fixtures/passed-unless-stalled.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

/** The private keys, line by line, and the password: only root of a member may read them. */
function secretsIn(folder: string): string[] {
  const secret = readdirSync(folder).filter((name) => /-key\.pem$|^password$/.test(name));
  const lines = secret.flatMap((name) => readFileSync(join(folder, name), 'utf8').split('\n'));
  return lines.filter((line) => line !== '' && !line.startsWith('-----'));
}

/** Everything that a run leaves or shows: its files, its operations, its containers and every process. */
async function traces(folder: string, run: string): Promise<string> {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => readFileSync(join(entry.parentPath, entry.name), 'latin1'));
  const names = (await onEngine(run)).map((line) => line.split(' ').at(-1) ?? '');
  const shown = await Promise.all([
    drill(['history', folder]).then(({ stdout }) => stdout),
    docker(['inspect', ...names]),
    execa('ps', ['-eww', '-o', 'args=', 'e']).then(({ stdout }) => stdout),
  ]);
  return [...files, ...shown].join('\n');
}

async function expectNoSecretIn(run: Run): Promise<void> {
  using access = temporaryFolder();
  await docker(['cp', `drill-${run.name}-m1:/access/.`, access.path]);
  const secrets = secretsIn(access.path);
  expect(secrets.length).toBeGreaterThan(0);
  const found = async () => {
    const all = await traces(run.folder, run.name);
    return secrets.filter((secret) => all.includes(secret));
  };
  const planted = join(run.folder, 'logs/planted');
  writeFileSync(planted, secrets[0] ?? '');
  expect(await found()).toEqual([secrets[0]]);
  rmSync(planted);
  expect(await found()).toEqual([]);
}

test('a drill with --tls --auth passes, and its secrets stay in the containers', async () => {
  await using run = await startRun(['kill', '--set', 'hold=9s', '--keep', '--tls', '--auth']);
  const { stdout } = await run.ended;
  expect(passedUnlessStalled(run.json()), endingWithReasons(stdout)).toBe(true);
  await expectNoSecretIn(run);

  // A fault by hand reads the access from the member.
  const by = ['--on', run.name, '--target', 'follower', '--for', '1s'];
  expect(await drill(['fault', 'inject', 'pause', ...by])).toMatchObject({ exitCode: 0 });
  await drill(['down', run.name]);
});

test(
  'a release whose permissions have known flaws fails, and the result names them',
  { tags: ['long'] },
  async () => {
    const old = ['--auth', '--etcd', '3.4.23'];
    await using run = await startRun(['kill', '--short', '--keep', ...old]);
    const { exitCode, stdout } = await run.ended;
    expect(exitCode, endingWithReasons(stdout)).toBe(1);
    // This release has other bugs too, which some runs find.
    expect(stdout).toContain('✗ Users can do what their roles grant, and nothing else');
    expect(stdout).toMatch(/m\d executed .* for drill-.* \(known etcd flaw: GHSA-/);
    // Without TLS, the password is the only secret.
    await expectNoSecretIn(run);
    await drill(['down', run.name]);
  },
);
