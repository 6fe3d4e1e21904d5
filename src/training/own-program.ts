import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type Docker from 'dockerode';
import type { Engine } from '../docker/engine.ts';
import { tarOf } from '../docker/folder-tar.ts';

const inside = '/opt/drill';

/** The sources in a clone, or the bundle. */
const program = fileURLToPath(new URL('..', import.meta.url));
const isBundled = existsSync(join(program, 'cli/main.js'));

/** What this drill consists of, by its place in the trainee's container. */
const parts = new Map([
  [`${inside}/node`, process.execPath],
  ...[basename(program), 'package.json', 'images', ...(isBundled ? [] : ['node_modules'])].map(
    (name) => [`${inside}/${name}`, join(program, '..', name)] as const,
  ),
]);

/** The command `drill` in the trainee's shell. */
export const drillScript = `#!/bin/sh
exec ${inside}/node ${inside}/${basename(program)}/cli/main.${isBundled ? 'js' : 'ts'} "$@"
`;

/** Shows this drill to a container of a local engine, read-only. */
export const programMounts = ({ location }: Engine): Docker.MountSettings[] =>
  location.kind === 'local'
    ? [...parts].map(([Target, Source]) => ({ Type: 'bind', Source, Target, ReadOnly: true }))
    : [];

/** Copies it into a container of any other engine. */
export async function copyProgram({ location }: Engine, to: Docker.Container): Promise<void> {
  if (location.kind === 'local') return;
  for (const [target, source] of parts) await to.putArchive(tarOf(source, target), { path: '/' });
}
