import { cpSync, mkdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { resolveEtcdImage } from '../../src/docker/images/resolve-etcd-image.ts';
import { docker } from '../../test/fixtures/docker/docker.ts';

/** Both versions of drill are bundled, as users run them. etcd runs without a container, whose proxy would take a core. */
export interface Programs {
  readonly drill: readonly string[];
  readonly earlier: readonly string[];
  readonly etcd: string;
  readonly etcdctl: string;
  readonly etcdutl: string;
  readonly version: string;
}

/** The last commit before the tuning. */
export const earlierCommit = '1adf0187';
const sources = ['src', 'images', 'package', 'package.json'];

export async function preparePrograms(folder: string): Promise<Programs> {
  const [now, then] = [join(folder, 'now'), join(folder, 'then')];
  for (const name of sources) cpSync(name, join(now, name), { recursive: true });
  mkdirSync(then);
  await execa('git', ['archive', earlierCommit, ...sources], { encoding: 'buffer' }).pipe('tar', [
    '-xC',
    then,
  ]);
  return { drill: await bundled(now), earlier: await bundled(then), ...(await copyEtcd(folder)) };
}

async function bundled(root: string): Promise<string[]> {
  symlinkSync(resolve('node_modules'), join(root, 'node_modules'));
  await execa(process.execPath, ['package/build.ts', '.bundle'], { cwd: root });
  return [process.execPath, join(root, '.bundle/cli/main.js')];
}

export async function copyEtcd(folder: string) {
  const engine = await connectEngine({ env: process.env });
  const image = await resolveEtcdImage({ engine, announce: (_title, task) => task() });
  const container = await engine.docker.createContainer({ Image: image.reference, Cmd: ['etcd'] });
  try {
    await docker(['cp', `${container.id}:/usr/local/bin`, folder]);
  } finally {
    await container.remove();
  }
  const path = (name: string): string => join(folder, 'bin', name);
  const { version } = image;
  return { etcd: path('etcd'), etcdctl: path('etcdctl'), etcdutl: path('etcdutl'), version };
}
