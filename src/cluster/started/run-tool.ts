import { createReadStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { pipeline, Readable } from 'node:stream';
import { pack } from 'tar-stream';
import { docker } from '../../docker/docker-errors.ts';
import { type Engine, type EtcdImage, labels } from '../../docker/engine.ts';
import { type OneShotEnd, runOnce } from '../../docker/run-once.ts';
import { DrillError, messageOf } from '../../lib/errors.ts';
import type { ToolRun } from '../member.ts';
import type { Sandbox } from './sandbox.ts';

/**
 * Runs a program of an etcd image with access to a member's files, whether etcd runs or not, in a separate container
 * without network or capabilities. An input file is copied into that container, not to the member's disk.
 */
export async function runTool(
  engine: Engine,
  { sidecar, etcdName }: Pick<Sandbox, 'sidecar' | 'etcdName'>,
  image: EtcdImage,
  { command, environment, file, deadlineMs }: ToolRun,
): Promise<OneShotEnd> {
  const files = file && (await tarOf(file.path, file.name));
  try {
    return await docker(engine, `run ${command[0]} for ${etcdName}`, async () => {
      const { Config } = await sidecar.inspect();
      return runOnce(engine, {
        image: image.reference,
        command,
        user: '0',
        labels: { ...Config.Labels, [labels.kind]: 'tools' },
        hostConfig: {
          VolumesFrom: [etcdName],
          SecurityOpt: ['no-new-privileges'],
          CapDrop: ['ALL'],
        },
        deadlineMs,
        ...(environment === undefined ? {} : { environment }),
        ...(files === undefined ? {} : { files }),
      });
    });
  } finally {
    files?.destroy();
  }
}

/** Streams a file as a tar archive, because a snapshot may be larger than memory. */
export async function tarOf(path: string, name: string, mode = 0o600): Promise<Readable> {
  try {
    const handle = await open(path);
    const { size } = await handle.stat();
    const tar = pack();
    const source = createReadStream(path, {
      fd: handle,
      end: Math.max(0, size - 1),
      highWaterMark: 1 << 20,
    });
    // Fails if the file has become shorter.
    pipeline(source, tar.entry({ name, size, mode }), (error) => {
      if (error) tar.destroy(error);
      else tar.finalize();
    });
    return Readable.from(tar, { objectMode: false });
  } catch (error) {
    throw new DrillError(
      `Cannot read ${path}: ${messageOf(error)}. Check the path and its permissions.`,
      undefined,
      error,
    );
  }
}
