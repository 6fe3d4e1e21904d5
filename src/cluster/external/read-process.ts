import { posix } from 'node:path';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { finished } from 'node:stream/promises';
import type Docker from 'dockerode';
import { quoted } from '../../lib/advice.ts';
import { type EtcdInvocation, settingOf } from '../../etcd/settings.ts';
import { logFile, openFiles, printFile } from './etcd-settings.ts';
import { dataFilesIn, printDataFiles } from './data-files.ts';
import { printStartFiles, type StartFiles, startFilesIn } from './start-files.ts';

/** Prints the id and the owner of each etcd process. */
const findEtcds = `for each in /proc/[0-9]*; do
  read -r name <$each/comm || continue
  case $name in etcd | etcd-[0-9]* | etcd-v[0-9]*) ;; *) continue ;; esac
  case $(cat $each/cmdline) in '' | *"$name"gateway* | *"$name"grpc-proxy*) continue ;; esac
  while read -r field id _; do case $field in Uid:) user=$id ;; Gid:) group=$id ;; esac; done <$each/status
  echo "$each $user:$group"
done; true`;

const answersWithinMs = 20_000;
const done = '\ndrill-done';

/** Runs scripts in etcd's folder in /proc. Throws unless the container runs, and has a shell and one etcd. */
async function besideEtcd(container: Docker.Container) {
  const [, folder, owner] = /^(\S+) (\S+)\n$/.exec(await outputOf(container, findEtcds)) ?? [];
  if (folder === undefined) throw new Error('the container does not run exactly one etcd');
  // In a container, not even root may read the variables of another user.
  return (script: string) => outputOf(container, `cd ${folder} && ${script}`, owner);
}

/** The folders of etcd's open database and log, what is wrong with them, and where the links in `paths` lead. */
export async function readRealPaths(
  container: Docker.Container,
  invocation: EtcdInvocation,
  paths: readonly string[],
) {
  const run = await besideEtcd(container);
  const resolve = paths.map((path) => `echo "$(readlink -f ${quoted(path)})"; `).join('');
  const printed = await run(
    `{ ${resolve}${openFiles('.')} | grep -E '(/snap/db|${logFile})( .deleted.)?$|[.]wal .deleted.$' | sort -u; }`,
  );
  const lines = printed.split('\n');
  const files = lines.slice(paths.length, -1);
  if (files.length === 0) return undefined;
  return {
    folders: [
      ...files.flatMap((file) => /^(.*)\/member\/snap\/db/.exec(file)?.[1] ?? []),
      ...files.map((file) => posix.dirname(file)),
    ],
    files: dataFilesIn(await run(printDataFiles('.', invocation))),
    links: new Map(paths.map((path, index) => [path, lines[index] || path])),
  };
}

/** How the etcd in a container was really started, and what `printFile` prints for its configuration file, if its user can read that. */
export async function readProcess(
  container: Docker.Container,
): Promise<{ started: EtcdInvocation; printed?: string | undefined }> {
  const run = await besideEtcd(container);
  const [words, variables] = await Promise.all([run('cat cmdline'), run('cat environ')]);
  const started = {
    command: words.split('\0').slice(0, -1),
    environment: variables.split('\0').filter((each) => each.startsWith('ETCD_')),
    isLiteral: true,
  } as const;
  const path = settingOf(started, 'config-file');
  if (!path) return { started };
  const print = printFile(path.startsWith('/') ? path : `cwd/${path}`);
  return { started, printed: await run(print).catch(() => undefined) };
}

/** The scripts in the command of a container. Undefined if it has no shell, and so no script. */
export const readStartFiles = (
  container: Docker.Container,
  command: readonly string[],
): Promise<StartFiles | undefined> =>
  outputOf(container, printStartFiles(command)).then(startFilesIn, () => undefined);

/** A shell without the usual programs does not count. */
export const hasShell = (container: Docker.Container): Promise<boolean> =>
  outputOf(container, 'cat /dev/null').then(
    () => true,
    () => false,
  );

async function outputOf(container: Docker.Container, script: string, user = ''): Promise<string> {
  const signal = AbortSignal.timeout(answersWithinMs);
  const exec = await container.exec({
    Cmd: ['sh', '-c', `{ ${script}; } 2>/dev/null && printf %s '${done}'`],
    User: user,
    AttachStdout: true,
    abortSignal: signal,
  });
  const stream = await exec.start({ abortSignal: signal });
  const output = new PassThrough();
  container.modem.demuxStream(stream, output, output);
  const ended = finished(stream, { signal, writable: false }).finally(() => output.end());
  const [printed] = await Promise.all([text(output), ended]);
  if (!printed.endsWith(done)) throw new Error(`the script failed: ${script}`);
  return printed.slice(0, -done.length);
}
