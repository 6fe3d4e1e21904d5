import { type Release, versionIn } from '../backup/rescue/replay/find-etcd.ts';
import type { MemberDescription } from '../cluster/external/describe/description.ts';
import { openHostShell } from '../cluster/external/ssh.ts';
import { connectEngine } from '../docker/connect-engine.ts';
import { probeEtcdVersion } from '../docker/images/probe-etcd-version.ts';
import { DrillError, ifForUser } from '../lib/errors.ts';
import { onHost } from './hosts/open-host.ts';
import { runTool } from './hosts/stateful-pod.ts';
import { sshShell } from './shell.ts';
import { runCommand } from './step.ts';

/** Asks the member's program, because the tag of an image may say anything. If it does not tell, the tag is a guess. */
export const ownRelease = (
  member: MemberDescription,
  warn: (message: string) => void,
): Promise<Release | undefined> =>
  releaseOf(member).catch((error: unknown) => {
    const { message } = ifForUser(error);
    const tagged = releaseInTag(member);
    if (tagged === undefined) warn(`The release of ${member.name} is unknown: ${message}`);
    return tagged;
  });

function releaseInTag({ runner }: MemberDescription): Release | undefined {
  const [, version] = /:v?(\d+\.\d+\.\d+)[^/]*$/.exec('image' in runner ? runner.image : '') ?? [];
  return version === undefined ? undefined : { version, isGuess: true };
}

async function releaseOf(member: MemberDescription): Promise<Release> {
  const { runner, program } = member;
  if (runner.kind === 'container') {
    const engine = await connectEngine({ env: process.env });
    return { version: await probeEtcdVersion(engine, runner.image), image: runner.image };
  }
  const words = [program, '--version'] as const;
  if (runner.kind === 'stateful-pod') return releaseIn(await runTool(runner, words));
  await using session = await openHostShell(runner.host);
  const host = onHost(member, sshShell(runner.host, session));
  return releaseIn(await runCommand({ ...host.tool(words), withinMs: 60_000 }));
}

function releaseIn(answer: string): Release {
  const version = versionIn(answer);
  if (version === undefined) throw new DrillError(`"${answer.trim()}" names no version.`);
  return { version };
}
