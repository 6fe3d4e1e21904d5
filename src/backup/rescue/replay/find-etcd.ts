import minorOf from 'semver/functions/minor.js';
import { findEngine } from '../../../docker/connect-engine.ts';
import type { Announce, Engine, EtcdImage } from '../../../docker/engine.ts';
import { findPublishedImage, resolveEtcdImage } from '../../../docker/images/resolve-etcd-image.ts';
import { hasProgram, runProgram } from '../../../docker/setup/run-program.ts';
import { releaseToChoose } from '../../../etcd/releases/releases.ts';
import { DrillError } from '../../../lib/errors.ts';
import { imageOfMinor } from '../../../docker/images/image-of-minor.ts';
import { listedIn } from '../judge/chain.ts';
import type { Replay } from './log.ts';

/** What a member runs. `image` is on the Docker Engine of this machine. */
export interface Release {
  readonly version: string;
  readonly image?: string;
  /** Only the tag of its image says so. */
  readonly isGuess?: boolean;
}

/** The etcd that applies entries: a program of this machine, or an image. */
export type Etcd = (
  | { readonly kind: 'program'; readonly path: string }
  | { readonly kind: 'image'; readonly engine: Engine; readonly reference: string }
) & {
  readonly version: string;
  /** Neither the members nor the user have named this release. */
  readonly isGuess?: boolean;
};

export interface EtcdChoice {
  /** As in `--etcd`. */
  readonly image?: string | undefined;
  readonly program?: string | undefined;
  /** Of the members that were read with `--on`. */
  readonly releases: readonly Release[];
  readonly announce: Announce;
}

/**
 * Chooses, in this order: what the user named, the release of the members, any of their minor version. An `etcd` in PATH
 * comes before an image.
 */
export async function findEtcd(minor: number, choice: EtcdChoice): Promise<Etcd> {
  const { image, program } = choice;
  if (program !== undefined) return requireRecent(await programAt(program), minor);
  const local = image === undefined ? await programInPath(minor) : undefined;
  const own =
    image === undefined
      ? choice.releases.find(({ version }) => minorOf(version) === minor)
      : undefined;
  if (local && own?.version === local.version) return { ...local, isGuess: own.isGuess === true };
  if (local && own === undefined) return { ...local, isGuess: true };
  const found = await findEngine({ env: process.env });
  const exact = own && found.state !== 'none' && (await imageOfRelease(found.engine, own, choice));
  if (exact) return { ...exact, isGuess: own.isGuess === true };
  if (local) return { ...local, isGuess: true };
  // This may be the host of a real cluster, where drill installs nothing.
  if (found.state === 'none')
    throw new DrillError(
      `${found.slow ?? 'No Docker Engine is running on this machine.'} Name a program of etcd 3.${minor} with \`--etcd-program FILE\`, or copy the folders to a machine with Docker.`,
    );
  const { reference, version } = await imageFor(found.engine, minor, choice);
  const isGuess = image === undefined && (version !== own?.version || own.isGuess === true);
  return requireRecent({ kind: 'image', engine: found.engine, reference, version, isGuess }, minor);
}

/** Whether `findEtcd` has anything to choose from. It pulls and builds nothing. */
export async function etcdAtHand(minor: number): Promise<'program' | 'docker' | undefined> {
  if (await programInPath(minor)) return 'program';
  return (await findEngine({ env: process.env })).state === 'none' ? undefined : 'docker';
}

/** The lowest minor version that reads the database and all entries; 0 if they do not tell. */
export function minorFor({ base, entries }: Replay): number {
  const later = listedIn(entries, ({ notices }) => notices).map(({ version }) => version ?? '');
  const versions = [base.version, base.clusterVersion, ...later].filter(Boolean);
  return Math.max(0, ...versions.map((version) => minorOf(version)));
}

async function programInPath(minor: number): Promise<Etcd | undefined> {
  const local = hasProgram('etcd') ? await programAt('etcd') : undefined;
  return local && minorOf(local.version) === minor ? local : undefined;
}

async function programAt(path: string): Promise<Etcd> {
  const answer = await runProgram(path, ['--version'], { signal: AbortSignal.timeout(10_000) });
  const version = versionIn(answer);
  if (version !== undefined) return { kind: 'program', path, version };
  throw new DrillError(
    `\`${path} --version\` said "${answer.trim()}". Name the program \`etcd\` with \`--etcd-program\`.`,
  );
}

/** In the answer to `etcd --version`. */
export const versionIn = (answer: string): string | undefined =>
  /^etcd Version: (\d+\.\d+\.\d+)/m.exec(answer)?.[1];

/** Undefined if neither the engine nor a registry has it. */
async function imageOfRelease(
  engine: Engine,
  { version, image }: Release,
  { announce }: EtcdChoice,
): Promise<Etcd | undefined> {
  try {
    const reference = image ?? (await findPublishedImage({ engine, announce }, version)).reference;
    return { kind: 'image', engine, reference, version };
  } catch (error) {
    if (error instanceof DrillError) return undefined;
    throw error;
  }
}

async function imageFor(
  engine: Engine,
  minor: number,
  { image, announce }: EtcdChoice,
): Promise<EtcdImage> {
  const context = { engine, announce, mayInstall: false } as const;
  if (image !== undefined || minor === 0) return resolveEtcdImage({ ...context, request: image });
  const atHand = await imageOfMinor(context, minor);
  if (atHand.kind === 'found') return atHand.value;
  return resolveEtcdImage({ ...context, request: releaseToChoose(minor, { members: [] }) });
}

function requireRecent(etcd: Etcd, minor: number): Etcd {
  if (minorOf(etcd.version) >= minor) return etcd;
  throw new DrillError(
    `The cluster ran etcd 3.${minor}, and etcd ${etcd.version} cannot apply its log. Name etcd 3.${minor} with \`--etcd\` or \`--etcd-program\`.`,
  );
}
