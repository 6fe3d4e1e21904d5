import { globSync, readFileSync } from 'node:fs';
import { execFileSync } from 'node:child_process';
import { expect, test, vi } from 'vitest';
import { commands } from '../../src/cli/commands.ts';
import { readFlags } from '../../src/cli/flags.ts';
import { asStarted } from '../../src/cli/screen.ts';
import { advice } from '../../src/lib/advice.ts';
import { messageOf } from '../../src/lib/errors.ts';

/** Commands that messages, help and exercises recommend, such as `drill fault heal --all --on RUN`. */
function recommended(source: string): { readonly name: string; readonly flags: string[] }[] {
  const quoted = /`drill ((?:[a-z]+ ?){1,2})([a-z/-]*(?: ?[^\s`]*[^a-z\s`][^\s`]*)*)\\?`/g;
  return [...source.matchAll(quoted)].map(([, words = '', rest = '']) => {
    const name = words.trim();
    const first = name.split(' ')[0] ?? '';
    const flags = [...rest.matchAll(/--([a-z][a-z-]*)/g)].map(([, flag = '']) => flag);
    return { name: name in commands || isGroup(name) ? name : first, flags };
  });
}

/** `drill fault` lists the commands that begin with it. */
const isGroup = (name: string): boolean =>
  Object.keys(commands).some((each) => each.startsWith(`${name} `));

async function wrongAdvice(source: string): Promise<string[]> {
  const found = await Promise.all(
    recommended(source).map(async ({ name, flags }) => {
      const command = await commands[name]?.load();
      if (!command) return isGroup(name) || name === 'help' ? [] : [`drill ${name}`];
      const known = ['help', ...Object.keys(command.default.flags)];
      return flags.filter((flag) => !known.includes(flag)).map((flag) => `drill ${name} --${flag}`);
    }),
  );
  return found.flat();
}

test('every command and flag that drill recommends exists', async () => {
  const sources = globSync('src/**/*.ts').filter((path) => !path.includes('_pb'));
  const wrong = await Promise.all(
    sources.map(async (path) =>
      (await wrongAdvice(readFileSync(path, 'utf8'))).map((each) => `${path}: ${each}`),
    ),
  );
  expect(wrong.flat()).toEqual([]);
});

/** What advice`…` recommends, with a path for every value. */
const wholeCommands = (source: string): string[] =>
  [...source.matchAll(/\badvice`([^`]*)`/g)].map(([, words = '']) =>
    words.replaceAll(/\$\{[^}]*\}/g, 'my/file'),
  );

/** Why the command would refuse these words. */
async function refusal(line: string): Promise<string | undefined> {
  const words = line.split(' ');
  const name = [words.slice(0, 2).join(' '), words[0] ?? ''].find((each) => each in commands) ?? '';
  const command = await commands[name]?.load();
  if (!command) return `drill ${line}: no such command`;
  try {
    readFlags(name, command.default.flags, words.slice(name.split(' ').length));
    return undefined;
  } catch (error) {
    return `drill ${line}: ${messageOf(error)}`;
  }
}

test('every command that messages build from values is accepted as it stands', async () => {
  const found = globSync('src/**/*.ts').flatMap((path) =>
    wholeCommands(readFileSync(path, 'utf8')),
  );
  expect(found.length).toBeGreaterThan(10);
  expect((await Promise.all(found.map(refusal))).filter((each) => each !== undefined)).toEqual([]);
});

test('detects a command that would be refused', async () => {
  const [line = ''] = wholeCommands('advice`backup --on ${file} --into ${folder}`');
  expect(await refusal(line)).toContain('There is no flag `--into`');
  expect(await refusal('rehearse')).toContain('needs `FILE|FOLDER`');
});

test('messages do not put values into commands without quotes', () => {
  const bare = /\\`drill [a-z][^`]*\$\{(?!command\b)/;
  expect(bare.test('`run \\`drill clean ${run}\\``')).toBe(true);
  const sources = globSync('src/**/*.ts').filter((path) => path !== 'src/lib/advice.ts');
  expect(sources.filter((path) => bare.test(readFileSync(path, 'utf8')))).toEqual([]);
});

test('a recommended command runs as it was printed, in a clone whose path has a space', () => {
  vi.stubEnv('DRILL_COMMAND', String.raw`/my\ clone/drill`);
  const text = asStarted(
    `Run ${advice`down ${"it's $HOME"}`}, or \`drill\nclean\`; drill needs it.`,
  );
  vi.unstubAllEnvs();
  expect(text).toMatch(/, or `\/my\\ clone\/drill\nclean`; drill needs it\.$/);
  const [, line = ''] = /^Run `(.*)`, or/.exec(text) ?? [];
  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${line}`], { encoding: 'utf8' });
  expect(words).toBe("/my clone/drill\ndown\nit's $HOME\n");
});

test('detects a command and a flag that do not exist', async () => {
  expect(await wrongAdvice('run `drill setup --etcd 3.6.16`')).toEqual(['drill setup --etcd']);
  expect(await wrongAdvice('run \\`drill repair\\` again')).toEqual(['drill repair']);
});

/** Flags of etcd and of other programs, which messages and comments name. */
const foreign = new Set(
  [
    'advertise-client-urls auth-token auto-compaction-mode auto-compaction-retention auto-tls peer-auto-tls cert-file client-cert-auth',
    'client-cert-allowed-hostname client-cert-file client-crl-file config-file data-dir election-timeout feature-gates force-new-cluster heartbeat-interval',
    'initial-advertise-peer-urls initial-cluster initial-cluster-state initial-cluster-token key-file',
    'listen-client-http-urls listen-client-urls listen-metrics-urls listen-peer-urls name peer-crl-file pre-vote',
    'logger metrics quota-backend-bytes snapshot-count strict-reconfig-check trusted-ca-file unsafe-no-fsync experimental-enable-v2v3',
    'next-cluster-version-compatible debug enable-v2 encryption-provider-config etcd-compaction-interval log-level',
    'peer-cert-allowed-cn peer-cert-allowed-hostname peer-cert-file peer-client-cert-file raft-read-timeout log-outputs log-format',
    'experimental-enable-lease-checkpoint max-request-bytes snapshot-catchup-entries cors peer-trusted-ca-file',
    'max-wals max-snapshots backend-batch-limit backend-batch-interval max-txn-ops max-concurrent-streams enable-grpc-gateway',
    'cascade datastore-endpoint help host host-whitelist learner peer-client-cert-auth physical recover-skip-hash-check server ulimit version',
  ].flatMap((line) => line.split(' ')),
);

// `--name=${value}` is an argument for a program.
test('every other flag that a message names belongs to a command of drill, or to etcd', async () => {
  const tables = await Promise.all(Object.values(commands).map(({ load }) => load()));
  const known = new Set(tables.flatMap(({ default: { flags } }) => Object.keys(flags)));
  const sources = globSync('src/**/*.ts').filter((path) => !path.includes('_pb'));
  const unknown = sources.flatMap((path) =>
    [...readFileSync(path, 'utf8').matchAll(/`--([a-z][a-z0-9-]*)(?![a-z0-9.-]*=[^\s`]*\$\{)/g)]
      .map(([, flag = '']) => flag)
      .filter((flag) => !known.has(flag) && !foreign.has(flag))
      .map((flag) => `${path}: --${flag}`),
  );
  expect(unknown).toEqual([]);
});
