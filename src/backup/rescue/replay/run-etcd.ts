import { constants } from 'node:os';
import { resolve } from 'node:path';
import { execa } from 'execa';
import minorOf from 'semver/functions/minor.js';
import { docker } from '../../../docker/docker-errors.ts';
import { saveFiles, tarOf } from '../../../docker/folder-tar.ts';
import { type OneShot, type OneShotEnd, runOnce } from '../../../docker/run-once.ts';
import { databaseIn } from './data-folder.ts';
import type { Etcd } from './find-etcd.ts';
import { guestUrl } from './guest.ts';

export interface Run {
  readonly folder: string;
  /** How many the database lists: since 3.6, etcd does not start with more than it allows. */
  readonly learners: number;
  /** Besides its log, etcd finishes the compaction in it, or first defragments the database. */
  readonly upkeep?: 'compact' | 'defragment';
  readonly signal?: AbortSignal | undefined;
}

/** After a signal, the status is this plus its number, as in a shell. */
export const signalled = 128;

/** Runs etcd in a data folder until it exits. It listens only on sockets in that folder. */
export async function runEtcd(etcd: Etcd, run: Run): Promise<OneShotEnd> {
  try {
    return etcd.kind === 'program'
      ? await runProgram(etcd, run)
      : await docker(etcd.engine, 'run etcd for the replay', () => runImage(etcd, run));
  } finally {
    run.signal?.throwIfAborted();
  }
}

async function runProgram(
  { path, version }: Etcd & { kind: 'program' },
  run: Run,
): Promise<OneShotEnd> {
  const { exitCode, signal, stderr } = await execa(path.includes('/') ? resolve(path) : path, {
    cwd: run.folder,
    // The variables of a real member must not reach it.
    extendEnv: false,
    env: { PATH: process.env['PATH'] ?? '', ...settingsOf(run, version) },
    reject: false,
    timeout: withinMs,
    ...(run.signal && { cancelSignal: run.signal }),
  });
  const status = signal ? signalled + constants.signals[signal] : (exitCode ?? -1);
  return { status, output: stderr };
}

async function runImage(
  { engine, reference, version }: Etcd & { kind: 'image' },
  run: Run,
): Promise<OneShotEnd> {
  const { folder, signal } = run;
  // The image of a member may contain its settings. etcd ignores empty ones.
  const { Env: built } = (await engine.docker.getImage(reference).inspect()).Config;
  const cleared = (built ?? []).flatMap((each) => /^ETCD_\w+/.exec(each) ?? []);
  const variables = {
    ...Object.fromEntries(cleared.map((name) => [name, ''])),
    ...settingsOf(run, version),
  };
  return runOnce(engine, {
    image: reference,
    command: ['etcd'],
    workingFolder: inside,
    environment: Object.entries(variables).map((setting) => setting.join('=')),
    ...(engine.location.kind === 'local' ? mounted(folder, engine.unprivileged) : copied(folder)),
    deadlineMs: withinMs,
    ...(signal && { signal }),
  });
}

const withinMs = 3_600_000;

/** As variables, because each version ignores those that it does not know. */
const settingsOf = ({ learners, upkeep }: Run, version: string): Record<string, string> => ({
  ...(upkeep && upkeepSetting(upkeep, version)),
  ETCD_DATA_DIR: '.',
  ETCD_LISTEN_PEER_URLS: guestUrl,
  ETCD_LISTEN_CLIENT_URLS: 'unix://client:0',
  ETCD_ADVERTISE_CLIENT_URLS: 'unix://client:0',
  ETCD_QUOTA_BACKEND_BYTES: '-1',
  ETCD_SNAPSHOT_COUNT: '1000000000',
  ETCD_MAX_LEARNERS: String(Math.max(1, learners)),
  ETCD_UNSAFE_NO_FSYNC: 'true',
  ETCD_LOGGER: 'zap',
  ETCD_LOG_LEVEL: 'error',
  // etcd calls the members in its database. Nothing can listen on this port.
  HTTP_PROXY: 'http://127.0.0.1:0',
  HTTPS_PROXY: 'http://127.0.0.1:0',
});

/** 3.6 refuses to start with both names of a setting. */
function upkeepSetting(upkeep: NonNullable<Run['upkeep']>, version: string) {
  const prefix = minorOf(version) < 6 ? 'ETCD_EXPERIMENTAL' : 'ETCD';
  // When it exits, etcd waits only for the batch of a compaction that has begun.
  return upkeep === 'compact'
    ? { [`${prefix}_COMPACTION_BATCH_LIMIT`]: String(2 ** 31 - 1) }
    : { [`${prefix}_BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES`]: '1' };
}

const inside = '/replay';

// SELinux keeps containers from the host's files.
const confined = { CapDrop: ['ALL'], SecurityOpt: ['no-new-privileges', 'label=disable'] };

const mounted = (folder: string, isRootless: boolean): Partial<OneShot> => ({
  // In a rootless engine, root is the user who runs it.
  user: isRootless ? '0:0' : `${process.getuid?.() ?? 0}:${process.getgid?.() ?? 0}`,
  hostConfig: {
    ...confined,
    Mounts: [{ Type: 'bind', Source: resolve(folder), Target: inside }],
    // etcd exits after the last entry, even if drill was killed.
    AutoRemove: true,
  },
});

/** For an engine that does not see the files of this machine. */
const copied = (folder: string): Partial<OneShot> => ({
  user: '0:0',
  hostConfig: confined,
  files: tarOf(folder, inside),
  collect: async (container) =>
    saveFiles(await container.getArchive({ path: databaseIn(inside) }), () => databaseIn(folder)),
});
