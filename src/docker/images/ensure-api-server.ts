import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { DrillError } from '../../lib/errors.ts';
import { engineErrorText } from '../docker-errors.ts';
import { condaPrograms, installFromConda } from '../setup/conda.ts';
import { findProgram, hasProgram } from '../setup/run-program.ts';
import { binariesTar } from './binaries-tar.ts';
import type { ImageContext } from './etcd-image.ts';
import { findOrBuild, imageLabels } from './find-or-build.ts';
import { contentDigest } from './from-directory.ts';
import { pullIfMissing } from './from-registry.ts';
import { importImage } from './import-image.ts';

export const kubernetesVersion = '1.34.3';

const program = 'kube-apiserver';
const officialImage = `registry.k8s.io/${program}:v${kubernetesVersion}`;
export const serverPackage = `kubernetes-server=${kubernetesVersion}`;

/** An image with `kube-apiserver`: the program in `PATH`, or else the official image, or else the build of conda-forge. */
export async function ensureApiServer(context: ImageContext): Promise<string> {
  const fromConda = join(condaPrograms(serverPackage), program);
  const here = findProgram(program) ?? [fromConda].find(existsSync);
  if (here !== undefined) return imageOfProgram(context, here);
  try {
    await pullIfMissing(context, officialImage);
    return officialImage;
  } catch (error) {
    if (!hasProgram('micromamba'))
      throw new DrillError(
        `Cannot pull ${officialImage}: ${engineErrorText(error)}. Load that image into Docker, or put \`${program}\` for Linux into PATH.`,
      );
  }
  await installFromConda(serverPackage, context.announce);
  return imageOfProgram(context, fromConda);
}

/** Builds of Kubernetes need no library, but some are started by the dynamic linker. */
const linkers = ['/lib64/ld-linux-x86-64.so.2', '/lib/ld-linux-aarch64.so.1'];

/** The id of an image with only this program of Kubernetes. */
export async function imageOfProgram(context: ImageContext, file: string): Promise<string> {
  const key = `program:${await contentDigest([file])}`;
  return findOrBuild(context, { key, title: `Building an image with ${file}` }, async () =>
    importImage(context.engine, await binariesTar([file], linkers.filter(existsSync)), {
      labels: imageLabels(key),
      name: { repo: `etcd-drill/${basename(file)}`, tag: key.slice(-12) },
    }),
  );
}
