import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { addAbortSignal, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { MemberDescription } from '../../cluster/external/describe/description.ts';
import { runInPod } from '../../cluster/external/pods/ephemeral.ts';
import { filesContainer } from '../../cluster/external/pods/files-container.ts';
import { runOnHost } from '../../cluster/external/ssh.ts';
import { connectEngine } from '../../docker/connect-engine.ts';
import { docker, isGone } from '../../docker/docker-errors.ts';
import type { Engine } from '../../docker/engine.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';

/** Streams a folder of a member, which may be stopped, as a tar. That of a missing folder is empty. */
export type Archives = (folder: string) => Promise<Readable>;

export function archivesOf(
  { name, runner }: MemberDescription,
  signal: AbortSignal | undefined,
): Archives {
  return async (folder) => {
    if (runner.kind === 'container')
      return containerArchives(await connectEngine({ env: process.env }), runner.container)(folder);
    const script = tarScript(folder);
    const tar =
      runner.kind === 'stateful-pod'
        ? runInPod(runner.etcd.where, await filesContainer(runner.etcd), 'sh', '-c', script)
        : runOnHost(runner.host, `sh -c ${quoted(script)}`);
    return Readable.from(archiveFrom(tar, `${folder} of ${name}`, signal), {
      objectMode: false,
    });
  };
}

export const containerArchives =
  (engine: Engine, name: string): Archives =>
  (folder) =>
    docker(engine, `copy the files of ${name}`, async () => {
      const container = engine.docker.getContainer(name);
      try {
        return (await container.getArchive({ path: `${folder}/.` })) as Readable;
      } catch (error) {
        if (!isGone(error)) throw error;
        await container.inspect(); // Docker says the same about a missing container and a missing folder.
        return Readable.from([]);
      }
    });

/** Empty for a missing folder. Status 1 of `tar` says that a file grew meanwhile; other failures end the stream. */
const tarScript = (
  folder: string,
): string => `[ -e ${quoted(folder)} ] || exit 0; cd ${quoted(folder)} || exit 2
tar -chf - --exclude='*.tmp' --exclude='*.snap.db' . || [ $? = 1 ]`;

async function* archiveFrom(child: ChildProcess, folder: string, signal: AbortSignal | undefined) {
  const { stdout, stderr } = child;
  if (!stdout || !stderr) throw new Error(`${child.spawnfile} has no pipes`);
  const ended = Promise.all([text(stderr), once(child, 'close')]);
  try {
    yield* signal ? addAbortSignal(signal, stdout) : stdout;
    const [said, [status]] = await ended;
    if (status !== 0)
      throw new DrillError(
        `\`tar\` failed in ${folder}: ${said.trim().split('\n')[0]}. If the disk is failing, copy it with \`ddrescue\`.`,
      );
  } finally {
    child.kill();
  }
}
