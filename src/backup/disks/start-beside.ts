import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { MemberDescription } from '../../cluster/external/describe/description.ts';
import { runInPod } from '../../cluster/external/pods/ephemeral.ts';
import { filesContainer } from '../../cluster/external/pods/files-container.ts';
import { findToolbox } from '../../cluster/external/sidecar-engine.ts';
import { runOnHost } from '../../cluster/external/ssh.ts';
import { connectEngine } from '../../docker/connect-engine.ts';
import { labels } from '../../docker/engine.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError, messageOf } from '../../lib/errors.ts';

/** A script that runs until it ends or is disposed. */
export interface StartedScript extends Disposable {
  readonly output: Readable;
  /** Resolves at its end: with the first line of its errors if it has failed, or with why it did not start. */
  readonly failure: Promise<string | undefined>;
}

/** Starts a script that sees the files of a member, which may be stopped: on its host, in its pod, or with its volumes. */
export async function startBeside(
  member: MemberDescription,
  script: string,
): Promise<StartedScript> {
  const child = await spawnBeside(member, script);
  const { stdout, stderr } = child;
  if (!stdout || !stderr) throw new Error(`${child.spawnfile} has no pipes`);
  const failure = Promise.all([text(stderr), once(child, 'close')]).then(
    ([said]) => (child.exitCode === 0 ? undefined : (said.trim().split('\n')[0] ?? '')),
    messageOf,
  );
  return { output: stdout, failure, [Symbol.dispose]: () => void child.kill() };
}

async function spawnBeside({ runner }: MemberDescription, script: string): Promise<ChildProcess> {
  if (runner.kind === 'stateful-pod')
    return runInPod(runner.etcd.where, await filesContainer(runner.etcd), 'sh', '-c', script);
  if (runner.kind !== 'container') return runOnHost(runner.host, `sh -c ${quoted(script)}`);
  // Building the image takes minutes, which is too long in an outage.
  const engine = await connectEngine({ env: process.env });
  const image = await findToolbox(engine);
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
