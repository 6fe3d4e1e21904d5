import minorOf from 'semver/functions/minor.js';
import type { PeekedSnapshot } from '../../backup/snapshot/open-snapshot.ts';
import { refuseNewer } from '../../backup/snapshot/refuse-newer.ts';
import { restoreTool } from '../../etcd/restore-tool.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { DrillError } from '../../lib/errors.ts';
import { listed } from '../../lib/listed.ts';
import { spaceCheckOf, startChecksOf } from '../host-checks.ts';
import type { Host } from '../hosts/host.ts';
import { type Command, runCommand } from '../step.ts';
import { stateOf } from './member-state.ts';
import type { Plan } from './state.ts';
import type { Site } from './survey.ts';

/** The commands that fail if a restore on this host would. They change nothing. */
export function checksOf(site: Site, { sizeBytes }: PeekedSnapshot, unfinished?: Plan): Command[] {
  // The copy of the backup, and the database that is made from it. What a killed restore has left is removed first.
  const left = ['restore-*/attempt-*', ...(unfinished ? [] : ['member.restored-*'])];
  const space = spaceCheckOf(site.host, 2 * sizeBytes, left);
  const isStaged = unfinished !== undefined && stateOf(site, unfinished).hasRestoredData;
  return [...startChecksOf(site.host), ...(isStaged ? [] : [space])];
}

/** Checks every host, and returns the versions of the programs that restore there. Throws a `DrillError`. */
export async function checkHosts(
  sites: readonly Site[],
  summary: PeekedSnapshot,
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
