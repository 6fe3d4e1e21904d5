import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, expect, test, vi } from 'vitest';
import { debianMirror, installPackages, whyNoInstall } from '../../../src/docker/setup/debian.ts';
import { printSteps } from '../../../src/docker/setup/print-steps.ts';
import { hasProgram } from '../../../src/docker/setup/run-program.ts';
import { temporaryFolder, written } from '../../fixtures/snapshots.ts';

afterEach(() => vi.unstubAllEnvs());

test('does not install with DRILL_NO_SETUP, and says how to install by hand', async () => {
  vi.stubEnv('DRILL_NO_SETUP', '1');
  const screen: string[] = [];
  const announce = printSteps({ write: (text) => screen.push(text) });
  expect(whyNoInstall()).toBe('DRILL_NO_SETUP is set');
  await expect(installPackages(['mmdebstrap', 'chromium'], announce)).rejects.toThrow(
    'Cannot install mmdebstrap, chromium: DRILL_NO_SETUP is set. ' +
      'Install by hand: `sudo apt-get install mmdebstrap chromium`.',
  );
  expect(screen).toEqual([]);
});

/** What the `Release` file of each repository says about itself. */
const releases: Record<string, string> = {
  'docker/debian': 'Origin: Docker\nLabel: Docker CE',
  'security/debian': 'Origin: Debian\nLabel: Debian-Security',
  'our-mirror': 'Origin: Debian\nLabel: Debian',
};

test.runIf(hasProgram('apt-get')).for([
  [['docker/debian', 'security/debian', 'our-mirror'], /^http:\/\/127\.0\.0\.1:\d+\/our-mirror\/$/],
  [['docker/debian'], /^http:\/\/deb\.debian\.org\/debian$/],
] as const)("takes only Debian's own repository for the mirror: %j", async ([sources, mirror]) => {
  await using server = createServer(({ url = '' }, response) => {
    const [, repository = '', file] = /^\/(.*)\/dists\/.*\/(Release|Packages)$/.exec(url) ?? [];
    if (file === undefined) response.writeHead(404).end();
    else response.end(file === 'Release' ? `${releases[repository]}\n` : 'Package: a\n');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  using root = temporaryFolder();
  mkdirSync(join(root.path, 'var/lib/apt/lists/partial'), { recursive: true });
  const list = sources.map((path) => `deb [trusted=yes] http://127.0.0.1:${port}/${path} a main\n`);
  const settings = [
    `Dir "${root.path}";`,
    `Dir::Etc::SourceList "${written(root.path, list.join(''), 'sources.list')}";`,
    'Acquire::http::Proxy "DIRECT";\n',
  ];
  vi.stubEnv('APT_CONFIG', written(root.path, settings.join('\n'), 'apt.conf'));
  await execa('apt-get', ['update']);
  expect(await debianMirror()).toMatch(mirror);
});
