import rcompare from 'semver/functions/rcompare.js';
import { engineErrorText } from '../docker-errors.ts';
import { type EtcdImage, labels } from '../engine.ts';
import { describeImage, type ImageContext } from './etcd-image.ts';
import { publishedImages } from './etcd-versions.ts';
import { fromPublished } from './from-registry.ts';
import { minorVersions } from '../../etcd/releases/minor-versions.ts';
import type { Found } from '../../record/rehearsal.ts';

/** The newest image of etcd 3.`minor` on the engine; without one, pulls the newest release. Builds nothing. */
export async function imageOfMinor(
  context: ImageContext,
  minor: number,
): Promise<Found<EtcdImage>> {
  const [here] = (await imagesHere(context, minor)).toSorted(
    (a, b) => Number(isBuild(a)) - Number(isBuild(b)) || rcompare(a.version, b.version),
  );
  if (here !== undefined) return { kind: 'found', value: here };
  const newest = minorVersions[minor]?.newest;
  if (newest === undefined)
    return { kind: 'unknown', reason: `No release of etcd 3.${minor} is known` };
  const failures: string[] = [];
  for (const reference of publishedImages(newest)) {
    try {
      return { kind: 'found', value: await fromPublished(context, reference) };
    } catch (error) {
      failures.push(engineErrorText(error));
    }
  }
  const why = [...new Set(failures)].join('; ');
  return {
    kind: 'unknown',
    reason: `No image of etcd 3.${minor}; to build one, run a drill with \`--etcd ${newest}\`. The pull failed: ${why}`,
  };
}

/** Images that drill built have its labels, and pulled ones have only their tag. */
async function imagesHere(context: ImageContext, minor: number): Promise<EtcdImage[]> {
  const { engine } = context;
  const isOfMinor = (version = ''): boolean => version.startsWith(`3.${minor}.`);
  const isOfficial = (tag: string): boolean => {
    const [, version = ''] = tag.split(':v');
    return isOfMinor(version) && publishedImages(version).includes(tag);
  };
  const all = await engine.docker.listImages();
  // Docker sends null for an image without labels or tags.
  const built = all.filter(({ Labels }) => isOfMinor(Labels?.[labels.version]));
  const pulled = all.flatMap(({ RepoTags }) => RepoTags ?? []).filter(isOfficial);
  return Promise.all([
    ...built.map(({ Id }) => describeImage(engine, Id)),
    ...pulled.map((tag) => fromPublished(context, tag)),
  ]);
}

/** Binaries from a folder may be modified, whatever version they print. */
const isBuild = ({ source }: EtcdImage): boolean => source.startsWith('dir:');
