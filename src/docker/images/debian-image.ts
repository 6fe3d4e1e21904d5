import { DrillError } from '../../lib/errors.ts';
import { engineErrorText } from '../docker-errors.ts';
import { proxyArguments } from '../proxy-arguments.ts';
import { buildImage } from './build-image.ts';
import { missingPackages } from './debian-rootfs.ts';
import type { ImageContext } from './etcd-image.ts';
import { pullIfMissing } from './from-registry.ts';

export interface DebianImage {
  /** Debian's image to build on, such as `debian:trixie-slim`. */
  readonly base: string;
  readonly packages: readonly string[];
  /** Shell commands that run after the packages are installed. */
  readonly setUp?: readonly string[] | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly tag: string;
}

/**
 * Builds an image with Debian packages, and returns its id. A Dockerfile needs nothing on this machine, so
 * `bootstrap` is used only if that fails, as it does without a registry.
 */
export async function buildDebianImage(
  context: ImageContext,
  image: DebianImage,
  bootstrap: () => Promise<string>,
): Promise<string> {
  try {
    return await fromDockerfile(context, image);
  } catch (first) {
    const missing = missingPackages();
    if (context.mayInstall === false && missing.length > 0)
      throw new DrillError(
        `Cannot build ${image.tag} from ${image.base}: ${engineErrorText(first)}. Fix that, or build without a registry by installing ${missing.join(' and ')}.`,
        undefined,
        first,
      );
    return bootstrap().catch((second: unknown) => {
      const message = [
        `Cannot build ${image.tag}. Fix one of the two ways:`,
        `  from ${image.base}: ${engineErrorText(first)}`,
        `  with mmdebstrap: ${engineErrorText(second)}`,
      ];
      throw new DrillError(message.join('\n'), undefined, second);
    });
  }
}

async function fromDockerfile(
  context: ImageContext,
  { base, packages, setUp = [], labels, tag }: DebianImage,
): Promise<string> {
  const { engine } = context;
  // A build would pull it without the user's login.
  await pullIfMissing(context, base);
  const commands = [
    'apt-get update',
    `apt-get install -y --no-install-recommends ${packages.join(' ')}`,
    ...setUp,
    'rm -rf /var/lib/apt/lists/*',
  ];
  const dockerfile = `FROM ${base}\nRUN ${commands.join(' && ')}\n`;
  return buildImage(engine, dockerfile, { labels, tag, buildargs: proxyArguments(process.env) });
}

export const debianBase = (suite: string): string => `debian:${suite}-slim`;
