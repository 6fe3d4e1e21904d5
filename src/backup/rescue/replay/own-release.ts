import type { MemberDescription } from '../../../cluster/external/describe/description.ts';
import { openHostShell } from '../../../cluster/external/ssh.ts';
import { connectEngine } from '../../../docker/connect-engine.ts';
import { probeEtcdVersion } from '../../../docker/images/probe-etcd-version.ts';
import { quoted } from '../../../lib/advice.ts';
import { DrillError, ifForUser } from '../../../lib/errors.ts';

/** What a member runs. `image` is on the Docker Engine of this machine. */
export interface Release {
  readonly version: string;
  readonly image?: string;
}

/** Undefined, after a warning, if the member does not tell. */
export const ownRelease = (
  member: MemberDescription,
  warn: (message: string) => void,
): Promise<Release | undefined> =>
  releaseOf(member).catch((error: unknown) => {
    warn(`The release of ${member.name} is unknown: ${ifForUser(error).message}`);
    return undefined;
  });

async function releaseOf({ runner, program }: MemberDescription): Promise<Release> {
  if (runner.kind === 'container') {
    const engine = await connectEngine({ env: process.env });
    return { version: await probeEtcdVersion(engine, runner.image), image: runner.image };
  }
  if (runner.kind !== 'unit') return releaseIn(runner.image, /:v?(\d+\.\d+\.\d+)[^/]*$/);
  await using shell = await openHostShell(runner.host);
  return releaseIn(await shell.must(`${quoted(program)} --version`), versionLine);
}

/** In the answer to `etcd --version`. */
export const versionLine = /^etcd Version: (\d+\.\d+\.\d+)/m;

function releaseIn(text: string, pattern: RegExp): Release {
  const [, version] = pattern.exec(text) ?? [];
  if (version === undefined) throw new DrillError(`"${text.trim()}" names no version.`);
  return { version };
}
