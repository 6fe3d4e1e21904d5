import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { seconds, timed } from './lib/figures.ts';
import { table } from './lib/table.ts';

/**
 * `npm run bench:first-run`: the time from a clone to the first verdict, with a new engine and empty caches, compared
 * with the time that only compiling etcd takes. It leaves out what a machine without Docker does first: installing it.
 */
const engineScript = resolve('../shared/engines/engine');
const needs = [
  [existsSync(engineScript), `${engineScript}, which starts a Docker Engine of its own`],
  [process.getuid?.() === 0, 'root'],
  [await hasPrograms('dockerd', 'ip', 'go', 'git', 'npm'), 'dockerd, ip, go, git and npm'],
] as const;
const missing = needs.filter(([isHere]) => !isHere).map(([, what]) => what);
if (missing.length > 0) {
  process.stderr.write(`npm run bench:first-run needs ${missing.join('; ')}.\n`);
  process.exit(3);
}

const folder = mkdtempSync(join(tmpdir(), 'drill-first-run-'));
const name = `first-run-${process.pid}`;
const engine = (...words: string[]) =>
  execa(engineScript, words, { env: { TMPDIR: folder }, stdio: 'inherit' });
const clone = join(folder, 'clone');
const emptyCaches = (use: string) => ({
  npm_config_cache: join(folder, 'npm'),
  XDG_CACHE_HOME: join(folder, use, 'cache'),
  GOCACHE: join(folder, use, 'go-build'),
  GOMODCACHE: join(folder, use, 'go-modules'),
  GOFLAGS: '-modcacherw',
  DOCKER_HOST: `unix://${folder}/drill-engine-${name}/docker.sock`,
  PATH: (process.env['PATH'] ?? '').replace(/^[^:]*node_modules\/\.drill[^:]*:/, ''),
});
const drill = { cwd: clone, env: emptyCaches('drill'), stdio: 'inherit', reject: false } as const;

try {
  await execa('git', ['clone', '--quiet', '.', clone]);
  await engine('start', name);
  // Downloads need a network, which the engine's namespace does not have.
  const setUpMs = await timed(async () => void (await execa('./drill', ['setup'], drill)));
  let exitCode: number | undefined;
  const drillMs = await timed(async () => {
    const words = ['run', name, './drill', 'run', 'partition'];
    ({ exitCode } = await execa(engineScript, words, {
      ...drill,
      env: { ...drill.env, TMPDIR: folder },
    }));
  });
  const compileMs = await timed(compileEtcd);
  const rows = [
    ['set-up', seconds(setUpMs)],
    ['drill run partition', seconds(drillMs)],
    ['compiling etcd alone', seconds(compileMs)],
  ];
  const ratio = ((setUpMs + drillMs) / compileMs).toFixed(2);
  process.stdout.write(
    `\n${table([['', 'seconds'], ...rows])}\nThe first run took ${ratio} times as long as compiling etcd (exit code ${exitCode})\n`,
  );
  process.exitCode = exitCode ?? 3;
} finally {
  await engine('stop', name);
  rmSync(folder, { recursive: true, force: true });
}

async function compileEtcd(): Promise<void> {
  const cwd = mkdtempSync(join(folder, 'etcd-'));
  writeFileSync(join(cwd, 'go.mod'), 'module reference\n');
  const options = { cwd, env: { ...emptyCaches('reference'), CGO_ENABLED: '0' } };
  const server = 'go.etcd.io/etcd/server/v3';
  await execa('go', ['get', `${server}@v3.7.5`], options);
  await execa('go', ['build', '-trimpath', '-o', 'etcd', server], options);
}

async function hasPrograms(...names: string[]): Promise<boolean> {
  const found = await execa('which', names, { reject: false });
  return found.exitCode === 0;
}
