import { Readable } from 'node:stream';
import { pack } from 'tar-stream';
import type { Engine } from '../engine.ts';
import { followProgress } from '../progress.ts';
import { DrillError } from '../../lib/errors.ts';

interface BuildOptions {
  readonly labels: Readonly<Record<string, string>>;
  readonly tag: string;
  readonly buildargs?: Readonly<Record<string, string>>;
}

/** Builds a Dockerfile without a context, and returns the image's id. */
export async function buildImage(
  engine: Engine,
  dockerfile: string,
  { labels, tag, buildargs = {} }: BuildOptions,
): Promise<string> {
  const context = pack();
  context.entry({ name: 'Dockerfile' }, `${dockerfile}${labelInstruction(labels)}`);
  context.finalize();
  const stream = await engine.docker.buildImage(Readable.from(context), {
    t: tag,
    buildargs,
    forcerm: true,
  });
  const events = await followProgress(engine, stream);
  const id = events.findLast((event) => event.aux?.ID !== undefined)?.aux?.ID;
  if (id === undefined)
    throw new DrillError(`The engine (${engine.source}) built ${tag}, but did not return its id.`);
  return id;
}

/** A single instruction, because each one adds a layer. */
function labelInstruction(labels: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(labels).map(([key, value]) => `${key}=${JSON.stringify(value)}`);
  return pairs.length === 0 ? '' : `LABEL ${pairs.join(' ')}\n`;
}
