import minorOf from 'semver/functions/minor.js';
import type { SnapshotSummary } from '../../backup/snapshot/open-snapshot.ts';
import { refuseNewer } from '../../backup/snapshot/refuse-newer.ts';
import { restoreTool } from '../../etcd/restore-tool.ts';
import { quoted } from '../../lib/advice.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { DrillError } from '../../lib/errors.ts';
import { listed } from '../../lib/listed.ts';
import { checkFolders, hasSeparateLog } from '../data-folder.ts';
import type { Host } from '../hosts/host.ts';
import { refuse } from '../shell.ts';
import { type Command, command, runCommand } from '../step.ts';
import type { Plan } from './state.ts';
import { hasMark, type Site } from './survey.ts';

/** etcd reserves two files of 64 MB for its log. */
const logMebibytes = 125;

/** The commands that fail if a restore on this host would. They change nothing. */
export function checksOf(site: Site, { sizeBytes }: SnapshotSummary, unfinished?: Plan): Command[] {
  const { member, files } = site.host;
  // The copy of the backup, and the database that is made from it.
  const needed = Math.ceil((2 * sizeBytes) / 2 ** 20) + logMebibytes;
  const space = [
    ...requireSpace(member.dataFolder, needed),
    ...(hasSeparateLog(member) ? requireSpace(member.logFolder, logMebibytes) : []),
  ];
  const isStaged = unfinished !== undefined && hasMark(site, unfinished, 'staged');
  return [...startChecksOf(site.host), ...(isStaged ? [] : [command(files, space)])];
}

/** The commands that fail if the data of a member could not be moved, or if it would not start again. */
export function startChecksOf({ member, files, checks }: Host): Command[] {
  // Those of a container may be in its image.
  const certificates = member.runner.kind === 'container' ? [] : new Set(Object.values(member.tls));
  const lines = [...certificates].map(
    (path) =>
      `[ -e ${quoted(path)} ] || ${refuse(`${path} is missing, so etcd would not start. Bring that file back.`)}`,
  );
  return [...checks, command(files, [...checkFolders(member), ...lines])];
}

/** What a killed restore has left is removed before the next one writes, so it counts as free. */
const requireSpace = (folder: string, mebibytes: number): string[] => [
  `folder=${quoted(folder)}`,
  `left=$(du -cks "$folder"/restore-*/attempt-* 2>/dev/null | awk 'END { print $1 }')`,
  'while [ ! -d "$folder" ]; do folder=$(dirname "$folder"); done',
  `free=$(df -Pk "$folder" | awk -v left="$left" 'END { printf "%d", ($4 + left) / 1024 }')`,
  `[ "$free" -ge ${mebibytes} ] ||`,
  `  { echo "$folder has $free MiB free, but the restore needs ${mebibytes} MiB beside the old data. Free some space." >&2; exit 1; }`,
];

/** Checks every host, and returns the versions of the programs that restore there. Throws a `DrillError`. */
export async function checkHosts(
  sites: readonly Site[],
  summary: SnapshotSummary,
  unfinished: Plan | undefined,
): Promise<string[]> {
  const versions = await allSettled(
    sites.map(async (site) => {
      for (const check of checksOf(site, summary, unfinished)) await runCommand(check);
      return toolVersion(site.host);
    }),
  );
  if (new Set(versions.map((version) => minorOf(version))).size > 1)
    throw new DrillError(
      `The members have etcd ${listed([...new Set(versions)])}. A new cluster needs one minor version: install the same on every host.`,
    );
  for (const version of versions)
    refuseNewer(summary, version, (wanted) => `Install ${wanted} on the hosts.`);
  return versions;
}

async function toolVersion(host: Host): Promise<string> {
  const ask = async (words: [string, string]): Promise<string> => {
    const said = await runCommand({ ...host.tool(words), withinMs: 60_000 });
    const [, version] = /^etcd\w* version: (\d+\.\d+\.\d+)/im.exec(said) ?? [];
    if (version !== undefined) return version;
    throw new DrillError(
      `\`${words.join(' ')}\` of ${host.member.name} said "${said.trim()}", which is no version. Install etcd and its tools there.`,
    );
  };
  const ofEtcd = await ask([host.member.program, '--version']);
  const { program } = restoreTool(ofEtcd, {});
  const ofTool = await ask([program, 'version']);
  if (minorOf(ofTool) === minorOf(ofEtcd)) return ofTool;
  throw new DrillError(
    `${host.member.name} has etcd ${ofEtcd}, but ${program} ${ofTool}. Install the ${program} of the same release beside etcd.`,
  );
}
