import { readFile, writeFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { createHash } from 'node:crypto';
import { engineErrorText, isGone } from '../docker-errors.ts';
import type { Engine, EtcdImage } from '../engine.ts';
import { DrillError } from '../../lib/errors.ts';
import { followProgress } from '../progress.ts';
import { credentialsFor } from '../registry-credentials.ts';
import type { ImageContext } from './etcd-image.ts';
import { cacheFolder } from '../setup/cache-folder.ts';
import { probeEtcdVersion } from './probe-etcd-version.ts';

/**
 * An image by its reference, pulled if necessary. It is pinned by its digest (or id, for an image that
 * was never pulled), so a tag that moves during a run has no effect.
 */
export async function fromRegistry(context: ImageContext, reference: string): Promise<EtcdImage> {
  const here = await findPulled(context.engine, reference);
  if (here !== undefined) return here;
  await pullImage(context, reference);
  const pulled = await findPulled(context.engine, reference);
  if (pulled !== undefined) return pulled;
  throw new DrillError(`${reference} is not on the engine after the pull`);
}

/** Like `fromRegistry`, but skips a registry that failed recently. */
export async function fromPublished(context: ImageContext, reference: string): Promise<EtcdImage> {
  const { engine } = context;
  const here = await findPulled(engine, reference);
  if (here !== undefined) return here;
  const failure = await lastFailure(engine, reference);
  if (failure !== undefined) throw new DrillError(failure);
  try {
    return await fromRegistry(context, reference);
  } catch (error) {
    await rememberFailure(engine, reference, engineErrorText(error));
    throw error;
  }
}

/** Undefined if the engine does not have the image. */
async function findPulled(engine: Engine, reference: string): Promise<EtcdImage | undefined> {
  const found = await engine.docker
    .getImage(reference)
    .inspect()
    .catch((error: unknown) => {
      if (isGone(error)) return undefined;
      throw error;
    });
  if (!found) return undefined;
  const repository = reference.replace(/@.*$/, '').replace(/:[^/:]*$/, '');
  // Docker leaves the digests out if there are none.
  const digests: readonly string[] | undefined = found.RepoDigests;
  const pinned = digests?.find((digest) => digest.startsWith(`${repository}@`)) ?? found.Id;
  const version = await knownVersion(engine, found.Id);
  return { reference: pinned, version, source: `registry:${reference}` };
}

/** An image that was loaded by hand needs no registry. */
export async function pullIfMissing(context: ImageContext, reference: string): Promise<void> {
  const here = await context.engine.docker.listImages({ filters: { reference: [reference] } });
  if (here.length === 0) await pullImage(context, reference);
}

/** Gives up if the registry is silent for 10 s. The step is printed only once the image is found. */
async function pullImage({ engine, announce }: ImageContext, reference: string): Promise<void> {
  const silence = new AbortController();
  const limitMs = 10_000;
  let noLogin: unknown;
  const authconfig = await credentialsFor(reference, process.env).catch((error: unknown) => {
    noLogin = error; // a public image needs no login
    return undefined;
  });
  const timer = setTimeout(() => silence.abort(), limitMs);
  try {
    const options = { abortSignal: silence.signal, ...(authconfig && { authconfig }) };
    const stream = await engine.docker.pull(withTag(reference), options);
    stream.on('data', () => timer.refresh());
    await announce(`Pulling ${reference}`, () => followProgress(engine, stream));
  } catch (error) {
    if (!silence.signal.aborted) throw noLogin ?? error;
    throw new DrillError(
      `no answer from the registry within ${limitMs / 1000} s`,
      undefined,
      error,
    );
  } finally {
    clearTimeout(timer);
  }
}

/** Without a tag or a digest the engine would pull every tag of the repository. */
const withTag = (reference: string): string =>
  /:[^/]*$|@/.test(reference) ? reference : `${reference}:latest`;

/** The etcd version in an image without drill's labels: read once, then cached by the image's id. */
async function knownVersion(engine: Engine, imageId: string): Promise<string> {
  const file = join(cacheFolder('etcd-versions'), imageId.replace('sha256:', ''));
  const remembered = await readFile(file, 'utf8').catch(() => '');
  if (remembered !== '') return remembered;
  const version = await probeEtcdVersion(engine, imageId);
  await writeFile(file, version);
  return version;
}

const rememberedMs = 15 * 60_000;

/** Why a pull of this image failed in the last 15 minutes; undefined if none did. */
async function lastFailure(engine: Engine, reference: string): Promise<string | undefined> {
  const file = failureFile(engine, reference);
  try {
    const { mtimeMs } = await stat(file);
    return Date.now() - mtimeMs < rememberedMs ? await readFile(file, 'utf8') : undefined;
  } catch {
    return undefined;
  }
}

/** Saves the next runs a pull that may take long to fail. */
async function rememberFailure(engine: Engine, reference: string, reason: string) {
  await writeFile(failureFile(engine, reference), reason);
}

function failureFile(engine: Engine, reference: string): string {
  const name = createHash('sha256').update(`${engine.source} ${reference}`).digest('hex');
  return join(cacheFolder('registry-failures'), name);
}
