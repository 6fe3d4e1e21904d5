import { join } from 'node:path';
import type { KeptBackup } from '../backup/take/backup-folder.ts';
import { oldestBackupMs } from '../backup/take/newest-backup.ts';
import { type Duration, durationMs, durationText, formatDuration } from '../lib/duration.ts';
import { defaultReporterFlags } from '../report/formats/create.ts';
import { requireNewest } from './choose-backup.ts';
import type { Venue } from './place.ts';
import type { Stage } from './plan.ts';
import { resolveDrill, waitsOf, words } from './resolve-drill.ts';
import { isOwnDrill } from './try-strike.ts';

/** The arguments of `drill` for a stage. Throws if there is no backup to rehearse. */
export async function wordsOf(stage: Stage, place: Venue): Promise<string[]> {
  const { drill, fault, target = 'leader', backup, rehearse = '', exercise, set = {} } = stage;
  if (drill !== undefined) return drillWords(drill, stage, place);
  if (fault !== undefined) {
    const extent = ['--target', target, ...lengthFlag(stage.for ?? '30s')];
    return ['fault', 'inject', fault, ...clusterFlags(place), ...setFlags(words(set)), ...extent];
  }
  if (exercise !== undefined) {
    const length = lengthFlag(stage.for ?? '30m');
    return ['train', exercise, '--without-shell', ...length, ...outputFlag(place)];
  }
  // A plan could not accept that data of the v2 API is missing, and no stage touches it.
  if (backup !== undefined)
    return ['backup', '--on', place.cluster, '--to', backup, '--without-v2', ...keepFlags(stage)];
  return rehearsalWords(await requireNewest(rehearse, place, place.isOwn), stage, place);
}

/** For everything in a drill besides waiting. */
const aroundMs = 600_000;

async function drillWords(drill: string, stage: Stage, place: Venue): Promise<string[]> {
  const resolved = await resolveDrill(stage);
  const { settings, forEtcd = [], timeoutMs = 0 } = resolved;
  if (isOwnDrill(stage))
    for (const setting of forEtcd)
      place.note(`In ${drill}, \`${setting}\` does not change the settings of etcd.`);
  const timeout = durationText(Math.max(waitsOf(resolved, place.cluster) + aroundMs, timeoutMs));
  const results = [...defaultReporterFlags(process.env), ...outputFlag(place)];
  const flags = [...clusterFlags(place), ...setFlags(settings), '--timeout', timeout, ...results];
  return ['run', drill, ...flags];
}

function rehearsalWords({ path, manifest }: KeptBackup, stage: Stage, place: Venue): string[] {
  const ageMs = Date.now() - Date.parse(manifest.takenAt);
  if (ageMs > oldestBackupMs)
    place.note(
      `The newest backup, ${path}, is ${formatDuration(ageMs)} old. Check that backups are still taken.`,
    );
  const { quotaBytes } = place;
  // `rehearse` needs a quota, so a cluster without one gets enough room.
  const room = quotaBytes === Infinity ? 2 * Math.max(2 ** 30, manifest.sizeBytes) : quotaBytes;
  const quota = room === undefined ? [] : [`--quota=${room}`];
  // The version in a backup does not tell where a build came from.
  const etcd = stage.etcd ?? (manifest.clusterId === place.clusterId ? place.etcd : undefined);
  const version = etcd === undefined ? [] : [`--etcd=${etcd}`];
  return ['rehearse', path, ...quota, ...version, ...outputFlag(place)];
}

const keepFlags = ({ keep, keepLast }: Stage): string[] => [
  ...(keep === undefined ? [] : [`--keep=${keep}`]),
  ...(keepLast === undefined ? [] : [`--keep-last=${keepLast}`]),
];

const clusterFlags = ({ cluster, backup, allowStop }: Venue): string[] => [
  '--yes',
  `--on=${cluster}`,
  ...(backup === false ? ['--without-backup'] : ['--backup', backup]),
  ...(allowStop ? ['--allow-stop'] : []),
];

const setFlags = (settings: readonly string[]): string[] =>
  settings.flatMap((setting) => ['--set', setting]);

const lengthFlag = (length: Duration): string[] => ['--for', durationText(durationMs(length))];

const outputFlag = ({ folder }: Venue): string[] => ['--output', join(folder, 'stages')];
