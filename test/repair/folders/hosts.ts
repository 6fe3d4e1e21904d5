import { spawn } from 'node:child_process';
import {
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { beforeAll } from 'vitest';
import { openChildShell } from '../../../src/cluster/external/child-shell.ts';
import type { Session } from '../../../src/cluster/session.ts';
import { withFlags } from '../../../src/etcd/settings.ts';
import { quoted } from '../../../src/lib/advice.ts';
import type { Host } from '../../../src/repair/hosts/host.ts';
import { outputOf, type Shell } from '../../../src/repair/shell.ts';
import { type Command, command } from '../../../src/repair/step.ts';

/**
 * Three hosts that are temporary folders. A real shell runs the real commands there. Only etcd and its tool are missing:
 * each file of a member contains the name of its data, such as `old`.
 */
export interface Hosts {
  readonly root: string;
  readonly running: Set<string>;
  /** For each member, the data that it has run on. Nothing can make those files again. */
  readonly served: Set<string>;
  /** Members that were started without data. */
  readonly startedEmpty: string[];
  /** In the next command, the write with this number fails. */
  failingWrite?: number | undefined;
  /** Repairs keep their files beside the data folders. */
  hasWorkFolders?: boolean;
}

export const names = ['m1', 'm2', 'm3'] as const;
export type Name = (typeof names)[number];

/** m2 has its log elsewhere, in two files. */
export function foldersOf({ root }: Hosts, name: string) {
  const dataFolder = join(root, name, "it's data");
  const logFolder = name === 'm2' ? join(root, name, 'the log') : join(dataFolder, 'member/wal');
  return { dataFolder, logFolder };
}

export const logFiles = ['0.wal', '1.wal'];

/** What the hosts of a test file share. */
export let shared: {
  readonly parent: string;
  readonly session: Session;
  readonly held: AsyncDisposableStack;
};

export function useHosts(): void {
  beforeAll(async () => {
    const held = new AsyncDisposableStack();
    // In memory, which takes half the time.
    const parent = mkdtempSync('/dev/shm/drill-hosts-');
    held.defer(() => rmSync(parent, { recursive: true }));
    const endings = { unstarted: Error, ended: Error };
    const session = held.use(await openChildShell(spawn('sh'), 'the hosts', undefined, endings));
    shared = { parent, session, held };
    return () => held.disposeAsync();
  });
}

export function newHosts(): Hosts {
  const root = mkdtempSync(join(shared.parent, 'hosts-'));
  const hosts: Hosts = { root, running: new Set(), served: new Set(), startedEmpty: [] };
  for (const name of names) {
    writeData(hosts, name, 'old');
    start(hosts, name);
  }
  return hosts;
}

export function copyOf(hosts: Hosts): Hosts {
  const root = mkdtempSync(join(shared.parent, 'hosts-'));
  cpSync(hosts.root, root, { recursive: true, preserveTimestamps: true });
  return { ...structuredClone(hosts), root };
}

export function writeData(hosts: Hosts, name: string, data: string): void {
  const { dataFolder, logFolder } = foldersOf(hosts, name);
  for (const folder of [join(dataFolder, 'member/snap'), logFolder])
    mkdirSync(folder, { recursive: true });
  for (const path of livePaths(hosts, name)) writeFileSync(path, data);
}

function livePaths(hosts: Hosts, name: string): string[] {
  const { dataFolder, logFolder } = foldersOf(hosts, name);
  return [join(dataFolder, 'member/snap/db'), ...logFiles.map((file) => join(logFolder, file))];
}

/** The content of the database and of each log file that etcd would start on. */
export const liveFiles = (hosts: Hosts, name: string): (string | undefined)[] =>
  livePaths(hosts, name).map(contentOf);

export function contentOf(path: string): string | undefined {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

export function start(hosts: Hosts, name: string): void {
  const files = liveFiles(hosts, name);
  if (files.includes(undefined)) hosts.startedEmpty.push(name);
  else hosts.served.add(`${name} ${files[0]}`);
  hosts.running.add(name);
}

/** The paths on the hosts that match, such as `m1/*\/member.*`. */
export const find = ({ root }: Hosts, pattern: string): string[] =>
  globSync(pattern, { cwd: root }).toSorted();

export function remove(hosts: Hosts, pattern: string): void {
  for (const path of find(hosts, pattern)) rmSync(join(hosts.root, path), { recursive: true });
}

export function hostOf(hosts: Hosts, name: string): Host {
  const { dataFolder, logFolder } = foldersOf(hosts, name);
  const peerUrl = `http://${name}:2380`;
  const files = shellOf(hosts, name);
  return {
    member: {
      name,
      peerUrls: [peerUrl],
      clientUrls: [],
      dataFolder,
      logFolder,
      ...(hosts.hasWorkFolders && { workFolder: `${dataFolder}.drill` }),
      tls: {},
      owner: `${process.getuid?.()}:${process.getgid?.()}`,
      program: 'etcd',
      invocation: withFlags([`--name=${name}`, `--initial-advertise-peer-urls=${peerUrl}`]),
      isRunning: hosts.running.has(name),
      runner: { kind: 'unit', host: name, unit: 'etcd.service', workingFolder: '/' },
    },
    files,
    checks: [],
    stop: action(() => hosts.running.delete(name)),
    start: action(() => start(hosts, name)),
    tool: (words) => command(files, restoreTool(words)),
  };
}

const action = (act: () => unknown): Command => ({
  script: '',
  shell: { run: async () => (act(), ''), print: () => 'true' },
});

/** The restored files contain the token, which has the id of the restore. */
function restoreTool(words: readonly string[]): string[] {
  const valueOf = (flag: string): string =>
    words.find((word) => word.startsWith(`${flag}=`))?.slice(flag.length + 1) ?? '';
  const member = quoted(`${valueOf('--data-dir')}/member`);
  const paths = ['snap/db', ...logFiles.map((file) => `wal/${file}`)];
  return [
    `[ -s ${quoted(words[3] ?? '')} ] || exit 1`,
    `mkdir -p ${member}/snap ${member}/wal || exit 1`,
    ...paths.map((path) => `printf ${valueOf('--initial-cluster-token')} >${member}/${path}`),
  ];
}

function shellOf(hosts: Hosts, name: string): Shell {
  return {
    print: ({ script }) => script,
    async run({ script, input }) {
      // What renews and releases a lock. Without it, a lock outlives its owner, as after a lost connection.
      if (input instanceof Readable) return await text(input);
      const body = script.replaceAll('/run/systemd', join(hosts.root, name, 'systemd'));
      const source = input ? ` <${quoted(input.path)}` : '';
      const whole = ['set -e', ...standIns(hosts, name), `{\n${body}\n}${source}`].join('\n');
      hosts.failingWrite = undefined;
      const result = await shared.session.run(whole);
      if (result.stdout.includes('has joined')) start(hosts, name);
      return outputOf(name, result);
    },
  };
}

function standIns(hosts: Hosts, name: string): string[] {
  const { dataFolder, logFolder } = foldersOf(hosts, name);
  const [database = '', ...logs] = livePaths(hosts, name).map(quoted);
  const joining = [
    `command mkdir -p ${quoted(`${dataFolder}/member/snap`)} ${quoted(logFolder)}`,
    `for path in ${database} ${logs.join(' ')}; do [ -e "$path" ] || printf joined-${hosts.served.size} >"$path"; done`,
    'echo has joined',
  ];
  return [
    // The disks never fail, and commands run in turn.
    'sync() { :; }; flock() { :; }',
    // The owner of a lock that has not lapsed is alive, and renews it.
    `sleep() { for lock in drill-lock.*; do command touch -r "$lock" -d '1 second' "$lock"; done; }`,
    // Only the learner of `replace` is started this way.
    `systemctl() { [ "$1" != start ] || { ${joining.join('; ')}; }; }`,
    ...(hosts.failingWrite === undefined ? [] : failingWrites(hosts.failingWrite)),
  ];
}

const failingWrites = (number: number): string[] => [
  'writes=0',
  ...['mv', 'mkdir', 'touch', 'cat'].map(
    (program) =>
      `${program}() { writes=$((writes + 1)); [ $writes != ${number} ] || { echo 'No space left on device' >&2; return 1; }; command ${program} "$@"; }`,
  ),
];
