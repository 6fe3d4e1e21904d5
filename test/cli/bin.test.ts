import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

test('the package begins printed commands in a way that starts it again', () => {
  using folder = temporaryFolder();
  const cli = join(folder.path, "it's here/dist/cli");
  mkdirSync(cli, { recursive: true });
  cpSync('package.json', join(cli, '../../package.json'));
  cpSync('src/cli/bin.js', join(cli, 'bin.js'));
  written(cli, 'process.stdout.write(process.env.DRILL_COMMAND);', 'main.js');
  const start = (env: NodeJS.ProcessEnv): string =>
    execFileSync(process.execPath, [join(cli, 'bin.js')], { env, encoding: 'utf8' });
  expect(start({ npm_command: 'exec' })).toBe('npx drill');
  expect(start({ PATH: folder.path })).toBe(String.raw`${folder.path}/it\'s\ here/dist/cli/bin.js`);
  symlinkSync(join(cli, 'bin.js'), join(cli, 'drill'));
  written(folder.path, 'the DNS tool of ldns', 'drill');
  expect(start({ PATH: `${cli}:${folder.path}` })).toBe('drill');
  expect(start({ PATH: `${folder.path}:${cli}` })).toMatch(/bin\.js$/);
});

test('a link to the launcher of a clone is printed without its folder, if PATH has that', () => {
  using folder = temporaryFolder();
  const link = join(folder.path, 'etcd-drill');
  symlinkSync(resolve('drill'), link);
  const start = (PATH = ''): string =>
    execFileSync(link, ['node', '-p', 'process.env.DRILL_COMMAND'], {
      env: { ...process.env, PATH },
      encoding: 'utf8',
    }).trim();
  expect(start(`${folder.path}:${process.env['PATH']}`)).toBe('etcd-drill');
  expect(start(process.env['PATH'])).toBe(link);
});
