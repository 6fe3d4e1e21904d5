import { addAbortSignal, Readable } from 'node:stream';
import type { MemberDescription } from '../../cluster/external/describe/description.ts';
import { connectEngine } from '../../docker/connect-engine.ts';
import { docker, isGone } from '../../docker/docker-errors.ts';
import type { Engine } from '../../docker/engine.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import { startBeside, type StartedScript } from '../disks/start-beside.ts';

/** Streams a folder of a member, which may be stopped, as a tar. That of a missing folder is empty. */
export type Archives = (folder: string) => Promise<Readable>;

export function archivesOf(member: MemberDescription, signal: AbortSignal | undefined): Archives {
  const { name, runner } = member;
  return async (folder) => {
    // Docker copies files without the image that a script needs.
    if (runner.kind === 'container')
      return containerArchives(await connectEngine({ env: process.env }), runner.container)(folder);
    const tar = await startBeside(member, tarScript(folder));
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

async function* archiveFrom(
  started: StartedScript,
  folder: string,
  signal: AbortSignal | undefined,
) {
  using tar = started;
  yield* signal ? addAbortSignal(signal, tar.output) : tar.output;
  const failure = await tar.failure;
  if (failure !== undefined)
    throw new DrillError(
      `\`tar\` failed in ${folder}: ${failure}. If the disk is failing, copy it with \`ddrescue\`.`,
    );
}
