import minorOf from 'semver/functions/minor.js';
import type { PeekedSnapshot } from '../../backup/snapshot/open-snapshot.ts';
import { refuseNewer } from '../../backup/snapshot/refuse-newer.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { DrillError } from '../../lib/errors.ts';
import { listed } from '../../lib/listed.ts';
import { type Room, spaceCheckOf, startChecksOf } from '../host-checks.ts';
import type { HostToCheck } from '../hosts/host.ts';
import { type Command, runCommand } from '../step.ts';
import { type FindHere, findRestorer, type Restorer } from './find-restorer.ts';
import { stateOf } from './member-state.ts';
import type { Plan } from './state.ts';
import type { Site } from './survey.ts';

/** The commands that fail if a restore on this host would. They change nothing. */
export function checksOf(site: Site, { sizeBytes }: PeekedSnapshot, unfinished?: Plan): Command[] {
  const space = spaceToStage(site.host, sizeBytes, unfinished && { reused: [attempts] });
  const isStaged = unfinished !== undefined && stateOf(site, unfinished).hasRestoredData;
  return [...startChecksOf(site.host), ...(isStaged ? [] : [space])];
}

const attempts = 'restore-*/attempt-*';

/** Room for the copy of a backup, and the database that is made from it. What a killed restore has left is removed first. */
export const spaceToStage = (host: HostToCheck, backupBytes: number, room?: Room): Command =>
  spaceCheckOf(host, 2 * backupBytes, { reused: [attempts, 'member.restored-*'], ...room });

/** Checks every host, and returns the program that restores each member, by its name. Throws a `DrillError`. */
export async function checkHosts(
  sites: readonly Site[],
  summary: PeekedSnapshot,
  unfinished: Plan | undefined,
  findHere?: FindHere,
): Promise<Map<string, Restorer>> {
  const restorers = await allSettled(
    sites.map(async (site) => {
      for (const check of checksOf(site, summary, unfinished)) await runCommand(check);
      return [site.name, await findRestorer(site.host, findHere)] as const;
    }),
  );
  const versions = restorers.map(([, { version }]) => version);
  requireOneMinor(versions);
  for (const version of versions)
    refuseNewer(summary, version, (wanted) => `Install ${wanted} on the hosts.`);
  return new Map(restorers);
}

export function requireOneMinor(versions: readonly string[]): void {
  if (new Set(versions.map((version) => minorOf(version))).size > 1)
    throw new DrillError(
      `The members have etcd ${listed([...new Set(versions)])}. A new cluster needs one minor version: install the same on every host.`,
    );
}
