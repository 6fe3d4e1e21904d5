import { basename } from 'node:path';
import { advice } from '../../../lib/advice.ts';
import { amount, count } from '../../../lib/format.ts';
import { takenMs } from '../../take/backup-folder.ts';
import { type BackupDoubt, chooseNewest } from '../../take/choose-newest.ts';
import { isWhole } from '../../take/manifest.ts';
import { basesFor, type Catalog } from '../files/chains.ts';
import { endOf } from '../files/read-changes.ts';
import type { Moment } from './find-moment.ts';
import { beforeKeyLoss } from './key-loss.ts';
import { takenAfter } from './newer-backup.ts';
import { choiceText } from './spans.ts';

/** Why a moment may not be the one that is meant. */
export interface MomentDoubt {
  readonly code: 'fewer-keys' | 'went-back' | 'other-cluster' | 'not-whole' | 'later-backup';
  /** Whole sentences, which name what may be better. */
  readonly text: string;
}

/** `clusterIds` are those that the cluster is known to have had. */
export async function doubtsAbout(
  moment: Moment,
  catalog: Catalog,
  clusterIds: readonly string[],
): Promise<MomentDoubt[]> {
  const all = [
    ...wentBack(moment, catalog),
    ...lostKeys(moment, catalog),
    ...notWhole(moment),
    ...laterBackup(moment, catalog),
    ...(await byFullBackups(moment, catalog, clusterIds)),
  ];
  return all.filter(({ code }, at) => all.findIndex((each) => each.code === code) === at);
}

function wentBack({ chain, position }: Moment, { chains }: Catalog): MomentDoubt[] {
  const { clusterId } = chain.files[0].header;
  const ahead = chains
    .slice(0, chains.indexOf(chain))
    .filter(({ files }) => files[0].header.clusterId === clusterId)
    .map((earlier) => endOf(earlier).end)
    .findLast(({ revision }) => revision > position.revision);
  if (ahead === undefined) return [];
  const text = `The cluster has lost data: before revision ${count(position.revision)}, it had reached ${choiceText(ahead)}.`;
  return [{ code: 'went-back', text }];
}

function lostKeys(moment: Moment, catalog: Catalog): MomentDoubt[] {
  const before = beforeKeyLoss(catalog, moment);
  if (before === undefined) return [];
  const { revision, keys } = moment.position;
  const text = `Revision ${count(revision)} has only ${amount(keys, 'key')}. The last moment before the others were deleted is ${choiceText(before)}, with ${amount(before.keys, 'key')}.`;
  return [{ code: 'fewer-keys', text }];
}

function notWhole({ chain, position: { revision } }: Moment): MomentDoubt[] {
  const [base] = basesFor(chain, revision);
  if (base === undefined || isWhole(base.manifest)) return [];
  const text = `Revision ${count(revision)} begins with a full backup that may lack data: ${advice`backup verify ${base.path}`} says why.`;
  return [{ code: 'not-whole', text }];
}

/** It has either older data of the same history, or the data of a cluster that began anew. Only the user knows which. */
function laterBackup({ chain, position }: Moment, catalog: Catalog): MomentDoubt[] {
  if (chain !== catalog.chains.at(-1)) return [];
  const { end } = endOf(chain);
  const later = takenAfter(catalog, end).at(-1);
  if (later === undefined || position.revision < end.revision) return [];
  const { clusterId, revision } = later.manifest;
  if (clusterId !== chain.files[0].header.clusterId || revision >= end.revision) return [];
  const text = `${basename(later.path)} was saved after the changes, but is at revision ${count(revision)}, and they reach revision ${count(end.revision)}. If the cluster began anew on purpose, name that file instead of the folder.`;
  return [{ code: 'later-backup', text }];
}

/** The guards of an ordinary folder, with the moment in the place of its full backup. They also see what came before the changes. */
async function byFullBackups(
  { chain, position: { revision, keys } }: Moment,
  { backups, chains }: Catalog,
  clusterIds: readonly string[],
): Promise<MomentDoubt[]> {
  const [base] = basesFor(chain, revision);
  if (base === undefined) return [];
  const older = backups.filter((each) => takenMs(each) < takenMs(base));
  // `chooseNewest` would skip a backup that is not whole, and judge an older one.
  const { lostKeys: _lost, orphanedKeys: _orphaned, ...whole } = base.manifest;
  const newest = { ...base, manifest: { ...whole, revision, keys } };
  const { doubts } = await chooseNewest(
    { backups: [newest, ...older], clusterIds, findUnknown: () => Promise.resolve(undefined) },
    takenMs(base),
  );
  const followed = new Set(chains.flatMap(({ bases }) => bases.map(({ path }) => path)));
  return doubts
    .filter((doubt) => doubt.code !== 'fewer-keys' || !followed.has(doubt.earlier.path))
    .flatMap((doubt) => worded(doubt) ?? []);
}

function worded(doubt: BackupDoubt): MomentDoubt | undefined {
  if (!('earlier' in doubt)) return undefined;
  const { clusterId, revision, keys } = doubt.backup.manifest;
  const { code, earlier } = doubt;
  const what =
    doubt.code === 'other-cluster'
      ? `is of the cluster ${clusterId}, not of ${doubt.expected}`
      : `has ${amount(keys, 'key')}, and the cluster may have lost data`;
  const better = earlier
    ? ` The earlier backup ${basename(earlier.path)} has ${amount(earlier.manifest.keys, 'key')} at revision ${count(earlier.manifest.revision)}.`
    : '';
  return { code, text: `Revision ${count(revision)} ${what}.${better}` };
}
