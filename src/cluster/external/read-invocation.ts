import { posix, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { isDeepStrictEqual } from 'node:util';
import type Docker from 'dockerode';
import { extract } from 'tar-stream';
import { docker, isGone } from '../../docker/docker-errors.ts';
import type { Engine } from '../../docker/engine.ts';
import { DrillError, messageOf } from '../../lib/errors.ts';
import { type EtcdInvocation, settingOf } from '../../etcd/settings.ts';
import { BrokenSettings, namesEtcd, parseFile } from './etcd-settings.ts';
import { hasLostMount, lostMount } from './missing-files.ts';
import { parseSettings } from './parse-settings.ts';
import { readProcess } from './read-process.ts';
import { withScriptDefaults } from './script-defaults.ts';

/** How a container starts etcd. Throws `BrokenSettings` if its configuration file would stop the next start. */
export async function readInvocation(
  engine: Engine,
  info: Docker.ContainerInspectInfo,
): Promise<EtcdInvocation> {
  // Even a program called `etcd` may be a script that adds flags.
  const seen = await readProcess(engine.docker.getContainer(info.Id)).catch(() => undefined);
  const guess = async () => {
    const declared = await withFile(engine, info, withScriptDefaults(info, invocationOf(info)));
    return { ...declared, isGuess: seen !== undefined || !namesEtcd(declared.command) };
  };
  if (seen === undefined) return guess();
  const { started, printed } = seen;
  // The first line has only the file's times. Nothing follows if the file is empty, or a pipe that etcd has drained.
  if (printed === undefined || !/\n\s*\S/.test(printed))
    return (await withFile(engine, info, started).catch(unlessBroken)) ?? guess();
  const path = fileOf(info, started);
  const read = async () => ({
    ...started,
    ...parsed(`${path} of ${info.Name.slice(1)}`, () => parseFile(printed)),
  });
  if (!info.Mounts.some(({ Destination }) => Destination === path)) return read();
  // If the host replaces a file that is mounted on its own, the container sees the old one until it restarts.
  const old = await read().catch(() => ({ ...started, file: {} }));
  return (await withFile(engine, info, old).catch(unlessBroken)) ?? read();
}

/** For callers that can do without the settings. */
export function unlessBroken(error: unknown): undefined {
  if (error instanceof BrokenSettings) throw error;
}

function parsed<T>(where: string, parse: () => T): T {
  try {
    return parse();
  } catch (error) {
    throw new BrokenSettings(where, messageOf(error));
  }
}

function fileOf(
  { Config }: Docker.ContainerInspectInfo,
  { command, environment }: EtcdInvocation,
): string | undefined {
  const path = settingOf({ command, environment }, 'config-file');
  return path && resolve('/', Config.WorkingDir, path);
}

/** Adds the `--config-file`, which replaces all flags, as the next start of the container sees it. */
async function withFile(
  engine: Engine,
  info: Docker.ContainerInspectInfo,
  invocation: EtcdInvocation,
): Promise<EtcdInvocation> {
  const path = fileOf(info, invocation);
  if (!path) return invocation;
  const where = `${path} of ${info.Name.slice(1)}`;
  const isListed = info.Mounts.some(({ Destination }) => `${path}/`.startsWith(`${Destination}/`));
  const container = engine.docker.getContainer(info.Id);
  const archive = await docker(engine, `read ${where}`, () => container.getArchive({ path })).catch(
    async (error: DrillError) => {
      if (await hasLostMount(container, error.cause)) throw new BrokenSettings(where, lostMount);
      // A script may write the file anew, and the engine sees neither /dev nor /proc.
      const isNeeded =
        invocation.isLiteral &&
        (isListed || path === fileOf(info, invocationOf(info))) &&
        !/^\/(?:dev|proc)\//.test(path);
      throw isNeeded && isGone(error.cause)
        ? new BrokenSettings(where, 'it is gone, or closed to its user')
        : error;
    },
  );
  const entries = extract();
  archive.once('error', (error) => entries.destroy(error)).pipe(entries);
  for await (const entry of entries) {
    const content = await text(entry);
    const file = parsed(where, () => parseSettings(content));
    const isReplaced = invocation.file !== undefined && !isDeepStrictEqual(invocation.file, file);
    const fileChangedAtMs = isReplaced
      ? Date.now()
      : Math.max(entry.header.mtime?.getTime() ?? 0, invocation.fileChangedAtMs ?? 0);
    if (Object.keys(file).length > 0) return { ...invocation, file, fileChangedAtMs };
    // Of a mount that it does not list, such as a config of Swarm, the engine shows an empty file.
    if (entry.header.type === 'file' && isListed) throw new BrokenSettings(where, 'it is empty');
  }
  throw new DrillError(`${where} has no settings, or is a link.`);
}

export const invocationOf = ({
  Path,
  Args,
  Config,
}: Docker.ContainerInspectInfo): EtcdInvocation => ({
  command: [Path, ...Args],
  environment: Config.Env,
  ...(posix.basename(Path) === 'etcd' && { isLiteral: true }),
});
