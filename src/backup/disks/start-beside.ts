import { type ChildProcess, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { MemberDescription } from '../../cluster/external/describe/description.ts';
import { runInPod } from '../../cluster/external/pods/ephemeral.ts';
import { filesContainer } from '../../cluster/external/pods/files-container.ts';
import { findToolbox } from '../../cluster/external/sidecar-engine.ts';
import type { EtcdPod } from '../../cluster/external/pods/read-pod.ts';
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
  const { runner } = member;
  if (runner.kind === 'stateful-pod') return startInPod(runner.etcd, script);
  return watched(await spawnBeside(runner, script));
}

function watched(child: ChildProcess): StartedScript {
  const { stdout, stderr } = child;
  if (!stdout || !stderr) throw new Error(`${child.spawnfile} has no pipes`);
  const failure = Promise.all([text(stderr), once(child, 'close')]).then(
    ([said]) => (child.exitCode === 0 ? undefined : (said.trim().split('\n')[0] ?? '')),
    messageOf,
  );
  return { output: stdout, failure, [Symbol.dispose]: () => void child.kill() };
}

/**
 * `kubectl exec` may drop the end of the output when its command exits, and still succeed. So the script ends with a mark,
 * and stays until drill has read that.
 */
async function startInPod(etcd: EtcdPod, script: string): Promise<StartedScript> {
  const mark = Buffer.from(randomUUID());
  const staying = `(\n${script}\n) </dev/null; code=$?; printf %s ${mark.toString()}; read -r _; exit $code`;
  const child = runInPod(etcd.where, await filesContainer(etcd), 'sh', '-c', staying);
  const started = watched(child);
  let isWhole = false;
  async function* untilMark(): AsyncGenerator<Buffer> {
    let held = Buffer.of();
    for await (const chunk of started.output) {
      const bytes = Buffer.concat([held, chunk as Buffer]);
      held = bytes.subarray(-mark.length);
      isWhole = held.equals(mark);
      if (isWhole) child.stdin?.destroy();
      yield bytes.subarray(0, -mark.length);
    }
  }
  const ifCut = () => (isWhole ? undefined : '`kubectl exec` ended before its output did');
  return {
    ...started,
    output: Readable.from(untilMark(), { objectMode: false }),
    failure: started.failure.then((failure) => failure ?? ifCut()),
  };
}

async function spawnBeside(
  runner: Exclude<MemberDescription['runner'], { kind: 'stateful-pod' }>,
  script: string,
): Promise<ChildProcess> {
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
