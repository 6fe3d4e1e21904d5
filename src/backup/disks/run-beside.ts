import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import pTimeout from 'p-timeout';
import type { MemberDescription } from '../../cluster/external/describe/description.ts';
import { runInPod } from '../../cluster/external/pods/ephemeral.ts';
import { filesContainer } from '../../cluster/external/pods/files-container.ts';
import { runOnHost } from '../../cluster/external/ssh.ts';
import { connectEngine } from '../../docker/connect-engine.ts';
import { labels } from '../../docker/engine.ts';
import { findImage } from '../../docker/images/find-or-build.ts';
import { toolboxRecipe } from '../../docker/images/toolbox-recipe.ts';
import { quoted } from '../../lib/advice.ts';
import { formatDuration } from '../../lib/duration.ts';
import { DrillError, explained } from '../../lib/errors.ts';

interface Reading<T> {
  readonly script: string;
  readonly withinMs: number;
  readonly consume: (output: Readable) => Promise<T>;
}

/** Runs a script that reads the files of a member, which may be stopped. Throws a `DrillError` if it fails. */
export async function runBeside<T>(
  member: MemberDescription,
  { script, withinMs, consume }: Reading<T>,
): Promise<T> {
  const child = await startBeside(member, script);
  const { stdout, stderr } = child;
  if (!stdout || !stderr) throw new Error(`${child.spawnfile} has no pipes`);
  const ended = explained(
    () => Promise.all([consume(stdout), text(stderr), once(child, 'close')]),
    (reason) => `Cannot read the files of ${member.name}: ${reason}.`,
  );
  const message = new DrillError(`${member.name} took more than ${formatDuration(withinMs)}.`);
  try {
    const [result, said] = await pTimeout(ended, { milliseconds: withinMs, message });
    if (child.exitCode === 0) return result;
    throw new DrillError(`Cannot read the files of ${member.name}: ${said.trim().split('\n')[0]}`);
  } finally {
    child.kill();
  }
}

async function startBeside({ runner }: MemberDescription, script: string): Promise<ChildProcess> {
  if (runner.kind === 'stateful-pod')
    return runInPod(runner.etcd.where, await filesContainer(runner.etcd), 'sh', '-c', script);
  if (runner.kind !== 'container') return runOnHost(runner.host, `sh -c ${quoted(script)}`);
  // Building the image takes minutes, which nobody has in an outage.
  const engine = await connectEngine({ env: process.env });
  const image = await findImage(engine, (await toolboxRecipe('toolbox')).key);
  if (image === undefined)
    throw new DrillError('drill reads volumes with an image that `drill setup` builds.');
  return spawn('docker', [
    'run',
    '--rm',
    '--network=none',
    '--user=0:0',
    // SELinux would keep it from the volumes of another container.
    '--security-opt=label=disable',
    `--label=${labels.kind}=probe`,
    `--volumes-from=${runner.container}:ro`,
    '--entrypoint=sh',
    image,
    '-c',
    script,
  ]);
}
