import type { Engine } from '../engine.ts';
import { engineErrorText } from '../docker-errors.ts';
import { etcdEnvironment } from '../etcd-environment.ts';
import { runOnce } from '../run-once.ts';
import { DrillError } from '../../lib/errors.ts';

/** The version that `etcd --version` prints in an image, e.g. `3.7.3`. */
export async function probeEtcdVersion(engine: Engine, image: string): Promise<string> {
  const answer = await runEtcd(engine, image);
  const version = /^etcd Version: (\S+)/m.exec(answer)?.[1];
  if (version !== undefined) return version;
  throw new DrillError(
    `\`etcd --version\` in the image printed "${answer.trim()}". etcd must be on PATH, built for ` +
      `linux/${engine.architecture}, and static (CGO_ENABLED=0) if the image has no libc.`,
  );
}

async function runEtcd(engine: Engine, image: string): Promise<string> {
  try {
    const environment = etcdEnvironment(engine);
    return (await runOnce(engine, { image, command: ['etcd', '--version'], environment })).output;
  } catch (error) {
    return engineErrorText(error);
  }
}
