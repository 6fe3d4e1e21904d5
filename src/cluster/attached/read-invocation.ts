import { posix, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { isDeepStrictEqual } from 'node:util';
import type Docker from 'dockerode';
import { extract } from 'tar-stream';
import { docker } from '../../docker/docker-errors.ts';
import type { Engine } from '../../docker/engine.ts';
import { DrillError } from '../../lib/errors.ts';
import { type EtcdInvocation, namesEtcd, settingOf } from './etcd-settings.ts';
import { parseSettings } from './parse-settings.ts';
import { readProcess } from './read-process.ts';

/** How a container starts etcd. */
export async function readInvocation(
  engine: Engine,
  info: Docker.ContainerInspectInfo,
): Promise<EtcdInvocation> {
  // Even a program called `etcd` may be a script that adds flags.
  const running = await readProcess(engine.docker.getContainer(info.Id)).catch(() => undefined);
  if (running === undefined) {
    const declared = await withFile(engine, info, invocationOf(info));
    return { ...declared, isGuess: !namesEtcd(declared.command) };
  }
  // If the host replaces a file that is mounted on its own, the container sees the old one until it restarts.
  const path = fileOf(info, running);
  if (!info.Mounts.some(({ Destination }) => Destination === path)) return running;
  return withFile(engine, info, running).catch(() => running);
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
  const name = info.Name.slice(1);
  const archive = await docker(engine, `read ${path} of ${name}`, () =>
    engine.docker.getContainer(info.Id).getArchive({ path }),
  );
  const entries = extract();
  archive.once('error', (error) => entries.destroy(error)).pipe(entries);
  for await (const entry of entries) {
    const file = parseSettings(await text(entry));
    const isReplaced = invocation.file !== undefined && !isDeepStrictEqual(invocation.file, file);
    const fileChangedAtMs = isReplaced
      ? Date.now()
      : Math.max(entry.header.mtime?.getTime() ?? 0, invocation.fileChangedAtMs ?? 0);
    if (Object.keys(file).length > 0) return { ...invocation, file, fileChangedAtMs };
  }
  throw new DrillError(`${path} of ${name} has no settings, or is a link.`);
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
