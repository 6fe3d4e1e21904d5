import { DrillError, messageOf } from '../../lib/errors.ts';
import { engineErrorText } from '../docker-errors.ts';
import { type EtcdImage, labels } from '../engine.ts';
import { describeImage, type ImageContext } from './etcd-image.ts';
import { type EtcdRequest, parseEtcdRequest } from './etcd-request.ts';
import {
  debianEtcdVersions,
  defaultEtcdVersion,
  newestDebianSuite,
  publishedImages,
} from './etcd-versions.ts';
import { fromDebian } from './from-debian.ts';
import { fromDirectory } from './from-directory.ts';
import { fromGo } from './from-go.ts';
import { fromPublished, fromRegistry } from './from-registry.ts';

export interface ResolveOptions extends ImageContext {
  /** The value of `--etcd`; default: the newest stable version. */
  readonly request?: string | undefined;
  /** A version to use instead of the newest one, if it is available. */
  readonly preferred?: string | undefined;
}

/**
 * Finds, pulls or builds an etcd image. A plain version comes from the first source that has it: the
 * engine, a registry, Debian, Go. If no source has the default version, Debian's is used, with a
 * `notice`. Throws a `DrillError` with the reason of each source.
 */
export async function resolveEtcdImage({
  request,
  preferred,
  ...context
}: ResolveOptions): Promise<EtcdImage> {
  if (request !== undefined) return named(context, parseEtcdRequest(request), request);
  if (preferred !== undefined)
    try {
      return await anySource(context, preferred);
    } catch (error) {
      const image = await resolveEtcdImage(context);
      return { ...image, notice: `Using etcd ${image.version}: ${messageOf(error)}` };
    }
  try {
    return await anySource(context, defaultEtcdVersion);
  } catch (error) {
    return standIn(messageOf(error), fromDebian(context, newestDebianSuite));
  }
}

/** Debian's newest etcd instead of the default version, with a notice that says why. */
export async function standIn(
  whyNotDefault: string,
  debian: Promise<EtcdImage>,
): Promise<EtcdImage> {
  const image = await debian.catch((error: unknown) => {
    throw new DrillError(
      `${whyNotDefault}\n  Debian ${newestDebianSuite}: ${engineErrorText(error)}`,
    );
  });
  const { version, source } = image;
  const notice = `Using etcd ${version} (${source}) instead of the default ${defaultEtcdVersion}: ${whyNotDefault}`;
  return { ...image, notice };
}

async function named(
  context: ImageContext,
  request: EtcdRequest,
  text: string,
): Promise<EtcdImage> {
  if (request.kind === 'version') return anySource(context, request.version);
  try {
    return await bySource(context, request);
  } catch (error) {
    throw new DrillError(`etcd \`${text}\`: ${engineErrorText(error)}`, undefined, error);
  }
}

function bySource(
  context: ImageContext,
  request: Exclude<EtcdRequest, { kind: 'version' }>,
): Promise<EtcdImage> {
  switch (request.kind) {
    case 'registry':
      return fromRegistry(context, request.reference);
    case 'go':
      return fromGo(context, request.version);
    case 'deb':
      return fromDebian(context, request.suite);
    case 'dir':
      return fromDirectory(context, request.path);
  }
}

/** A version that the engine or a registry has. Nothing is built or installed for it. */
export const findPublishedImage = (context: ImageContext, version: string): Promise<EtcdImage> =>
  anySource(context, version, registriesOf(context, version));

async function anySource(
  context: ImageContext,
  version: string,
  sources = sourcesOf(context, version),
): Promise<EtcdImage> {
  const here = await alreadyHere(context, version);
  if (here !== undefined) return here;
  const reasons: string[] = [];
  for (const { name, find } of sources) {
    try {
      const image = await find();
      // Debian may have updated its package since `debianEtcdVersions` was written.
      if (image.version === version) return image;
      reasons.push(`  ${name}: has ${image.version}`);
    } catch (error) {
      reasons.push(`  ${name}: ${engineErrorText(error)}`);
    }
  }
  throw new DrillError([`etcd ${version} is not available:`, ...reasons].join('\n'));
}

function sourcesOf(context: ImageContext, version: string) {
  const suites = Object.entries(debianEtcdVersions).filter(([, packaged]) => packaged === version);
  return [
    ...registriesOf(context, version),
    ...suites.map(([suite]) => ({
      name: `Debian ${suite}`,
      find: () => fromDebian(context, suite),
    })),
    { name: 'Go', find: () => fromGo(context, version) },
  ];
}

const registriesOf = (context: ImageContext, version: string) =>
  publishedImages(version).map((reference) => ({
    name: `registry ${reference}`,
    find: () => fromPublished(context, reference),
  }));

async function alreadyHere(
  { engine }: ImageContext,
  version: string,
): Promise<EtcdImage | undefined> {
  const label = [`${labels.version}=${version}`];
  const images = await engine.docker.listImages({ filters: { label } });
  const described = await Promise.all(images.map(({ Id }) => describeImage(engine, Id)));
  // Binaries from a folder may be modified, whatever version they print.
  return described.find(({ source }) => !source.startsWith('dir:'));
}
