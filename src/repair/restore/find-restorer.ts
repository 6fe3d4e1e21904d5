import minorOf from 'semver/functions/minor.js';
import { findTool, type Tool } from '../../backup/restore/find-tool.ts';
import type { MemberDescription } from '../../cluster/external/describe/description.ts';
import { hasProgram } from '../../docker/setup/run-program.ts';
import { restoreTool } from '../../etcd/restore-tool.ts';
import { DrillError, ifForUser } from '../../lib/errors.ts';
import type { HostToCheck } from '../hosts/host.ts';
import { runCommand } from '../step.ts';

/** The program that restores the data of a member. */
export interface Restorer {
  readonly program: Tool['program'];
  readonly version: string;
  /** Set if it runs on this machine, because the member has none. */
  readonly here?: Tool;
}

/** Finds a tool for this release of etcd on this machine. Throws a `DrillError`. */
export interface FindHere {
  (version: string): Promise<Tool>;
  /** The user has named it, so those of the members are not used. */
  readonly isNamed?: boolean;
}

/**
 * Finds a program of the minor version of a member: among its own, or else on this machine. It only asks programs for their
 * versions. Throws a `DrillError` with the reason of each.
 */
export async function findRestorer(host: HostToCheck, findHere?: FindHere): Promise<Restorer> {
  const { member } = host;
  const release = await versionOf(host, [member.program, '--version']);
  const own = programsOf(member, release).map((program) => async (): Promise<Restorer> => ({
    program,
    version: await versionOf(host, [program, 'version']),
  }));
  const ofThisMachine = async (find: FindHere): Promise<Restorer> => {
    const here = await find(release);
    return { program: here.program, version: here.version, here };
  };
  const local = findHere ? [() => ofThisMachine(findHere)] : [];
  const reasons: string[] = [];
  for (const find of findHere?.isNamed ? local : [...own, ...local]) {
    const found = await find().catch(ifForUser);
    if (found instanceof DrillError) reasons.push(found.message);
    else if (minorOf(found.version) === minorOf(release)) return found;
    else reasons.push(ofOtherRelease(found, member));
  }
  const what = `${member.name} has etcd ${release}, and drill found no tool that restores for it.`;
  throw new DrillError([what, ...reasons].join('\n'));
}

/** Looks only in PATH, so it neither builds an image nor starts a container. */
export const findToolInPath: FindHere = async (version) => {
  const { program } = restoreTool(version, {});
  if (hasProgram(program))
    return findTool({ etcdutl: program, announce: (_title, work) => work() });
  throw new DrillError(
    `This machine has no ${program} in its PATH either, so a restore would need Docker and an image of etcd ${version}.`,
  );
};

/** For a member that drill cannot ask. */
export const assumedRestorer = (member: MemberDescription, version: string): Restorer => ({
  program: programsOf(member, version)[0],
  version,
});

/** Both programs of 3.5 restore. Every image of kubeadm has `etcdctl`, but most lack `etcdutl`. */
function programsOf(
  { runner }: MemberDescription,
  version: string,
): [Tool['program'], ...Tool['program'][]] {
  if (minorOf(version) !== 5) return [restoreTool(version, {}).program];
  return runner.kind === 'static-pod' ? ['etcdctl', 'etcdutl'] : ['etcdutl', 'etcdctl'];
}

async function versionOf(host: HostToCheck, words: [string, string]): Promise<string> {
  const said = await runCommand({ ...host.tool(words), withinMs: 60_000 });
  const [, version] = /^etcd\w* version: (\d+\.\d+\.\d+)/im.exec(said) ?? [];
  if (version !== undefined) return version;
  throw new DrillError(
    `\`${words.join(' ')}\` of ${host.member.name} said "${said.trim()}", which is no version. Install etcd and its tools there.`,
  );
}

const ofOtherRelease = ({ program, version, here }: Restorer, { name }: MemberDescription) =>
  here
    ? `This machine has ${program} ${version}. Name the one of the member's release with \`--etcdutl FILE\`.`
    : `${name} has ${program} ${version}. Install the one of the member's release there.`;
