import { createWriteStream, existsSync } from 'node:fs';
import { chmod, mkdir, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { extract } from 'tar-stream';
import { type Announce, type Engine, labels } from '../docker/engine.ts';
import { pullIfMissing } from '../docker/images/from-registry.ts';
import { cacheFolder } from '../docker/setup/cache-folder.ts';
import { hasProgram, runProgram } from '../docker/setup/run-program.ts';
import { DrillError, messageOf } from '../lib/errors.ts';

/** As in `compose/`. */
const image = 'quay.io/prometheus/prometheus:v3.5.0';

/** The program: of this machine, or else the one in Prometheus's image or Debian's package, which is kept. */
export async function findPrometheus(
  engine: Engine | undefined,
  announce: Announce,
): Promise<string> {
  if (hasProgram('prometheus')) return 'prometheus';
  const folder = cacheFolder('prometheus');
  const program = join(folder, 'prometheus');
  if (existsSync(program)) return program;
  const fresh = `${program}.${process.pid}`;
  const failures: string[] = [];
  const fetches = [
    ...(engine ? [() => fromImage(fresh, engine, announce)] : []),
    () => fromDebian(fresh, announce),
  ];
  for (const fetch of fetches)
    try {
      await fetch();
      await chmod(fresh, 0o755);
      await runProgram(fresh, ['--version']);
      await rename(fresh, program);
      return program;
    } catch (error) {
      failures.push(messageOf(error));
    } finally {
      await rm(fresh, { force: true });
    }
  throw new DrillError(
    `Cannot get Prometheus: ${failures.join('; ')}. Install it, or name the program with \`--prometheus\`.`,
  );
}

async function fromImage(to: string, engine: Engine, announce: Announce): Promise<void> {
  await pullIfMissing({ engine, announce }, image);
  const container = await engine.docker.createContainer({
    Image: image,
    Labels: { [labels.kind]: 'probe' },
  });
  try {
    const files = extract();
    const archive = await container.getArchive({ path: '/bin/prometheus' });
    archive.once('error', (error) => files.destroy(error)).pipe(files);
    for await (const file of files) await pipeline(file, createWriteStream(to));
  } finally {
    await container.remove({ force: true });
  }
}

/** Unpacks the package without installing it, because its service would start. */
async function fromDebian(to: string, announce: Announce): Promise<void> {
  const folder = `${to}.package`;
  await mkdir(folder, { recursive: true });
  try {
    await announce('Fetching Prometheus (apt-get)', async () => {
      await runProgram('apt-get', ['download', '-q', 'prometheus'], { cwd: folder });
      await runProgram('sh', ['-c', 'dpkg-deb -x prometheus_*.deb .'], { cwd: folder });
    });
    await rename(join(folder, 'usr/bin/prometheus'), to);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
