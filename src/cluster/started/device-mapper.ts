import type { Engine } from '../../docker/engine.ts';
import { runOnce } from '../../docker/run-once.ts';
import { DrillError } from '../../lib/errors.ts';
import { docker } from '../../docker/docker-errors.ts';

/** The major device number of device-mapper; throws if the kernel does not support it. */
export async function mapperMajor(engine: Engine, toolbox: string): Promise<number> {
  const found = await findMapperMajor(engine, toolbox);
  if (found !== undefined) return found;
  throw new DrillError(
    'The kernel of the Docker host has no device-mapper, which `disks: { mapper: true }` needs: ' +
      'run `modprobe dm-mod` there, or use another host. `drill doctor` checks it.',
  );
}

/** Undefined if the kernel does not support device-mapper. */
export async function findMapperMajor(
  engine: Engine,
  toolbox: string,
): Promise<number | undefined> {
  const { output } = await docker(engine, 'look for device-mapper', () =>
    runOnce(engine, { image: toolbox, command: ['cat', '/proc/devices'] }),
  );
  const [, major] = /^ *(\d+) device-mapper$/m.exec(output) ?? [];
  return major === undefined ? undefined : Number(major);
}
