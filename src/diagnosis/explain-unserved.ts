import { amount, instant } from '../lib/format.ts';
import { nameList } from '../lib/listed.ts';
import { overlookedFolders, strandedMembers } from './data/unserved.ts';
import { type RepairFile, rescueCommands } from './down/repair-commands.ts';
import type { Problem } from './rule.ts';
import type { Disk, MemberFolder } from './state/disk.ts';

/** Members on empty disks have founded a cluster without the one that has the data. */
export function explainStranded(disks: readonly Disk[], file: RepairFile): Problem[] {
  const empty = nameList(disks.filter(({ serves }) => serves));
  return strandedMembers(disks).map(({ name, folder, live }) => ({
    code: 'stranded-data',
    severity: 'failure',
    member: name,
    why: `${name} has the data (${keysIn(folder)}), but ${empty} started without it, and founded an empty cluster at ${beginningOf(live)}`,
    remedy: `Do not replace ${name}. Stop the clients, which see the wrong data. Then save the data of ${name}, and restore the cluster from that`,
    commands: rescueCommands(file),
  }));
}

/** Members have started empty beside their data. */
export const explainOverlooked = (disks: readonly Disk[]): Problem[] =>
  overlookedFolders(disks).map(({ name, folder, live }) => ({
    code: 'overlooked-data',
    severity: 'failure',
    member: name,
    why: `${name} started empty at ${beginningOf(live)}, although ${folder.path} has older data (${keysIn(folder)}). It uses ${live.path} (${keysIn(live)}): the data was probably copied one level too deep, or \`--data-dir\` has changed`,
    remedy: `Take a backup, because clients may have written since. Then stop all members, move ${live.path} aside, put ${folder.path} in its place, and start them once each has its data. If you meant to start empty, move the old folder elsewhere`,
  }));

const keysIn = ({ keys }: MemberFolder): string =>
  keys === undefined ? 'drill could not count its keys' : amount(keys, 'key');

const beginningOf = ({ firstRequestAtMs = 0 }: MemberFolder): string =>
  instant(new Date(firstRequestAtMs).toISOString());
