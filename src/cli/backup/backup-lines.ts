import { basename } from 'node:path';
import type { Alarm } from '../../etcd/admin-answers.ts';
import { becauseOf } from '../../backup/rescue/judge/doubt.ts';
import type { DataComparison } from '../../backup/take/compare-data.ts';
import { isRescued, type Manifest } from '../../backup/take/manifest.ts';
import { listed } from '../../lib/listed.ts';
import { amount } from '../../lib/format.ts';

export function backupLine(manifest: Manifest): string {
  if (manifest.rescued) return rescuedLine(manifest);
  if (manifest.replayed)
    return `${amount(manifest.keys, 'key')} at revision ${manifest.revision}, ${sizeText(manifest.sizeBytes)}, replayed from ${manifest.replayed.file} of cluster ${manifest.clusterId}`;
  const { keys, revision, sizeBytes, member, clusterId, etcdVersion, survivor, silentMembers } =
    manifest;
  const lines = [
    `${amount(keys, 'key')} at revision ${revision}${survivor ? '' : ` (the cluster was at ${manifest.acknowledgedRevision})`}, ${sizeText(sizeBytes)}, ` +
      `from ${member.name || `member ${member.id}`} of cluster ${clusterId}, etcd ${etcdVersion}${alarmText(manifest.alarms ?? [])}`,
    survivor &&
      'the latest acknowledged writes may be missing, because no leader confirmed the data of this member',
    silentMembers && `${listed(silentMembers)} did not answer, and may have newer data on disk`,
  ];
  return lines.filter(Boolean).join('\n  ');
}

function rescuedLine(manifest: Manifest): string {
  const { keys, revision, sizeBytes, clusterId, alarms = [] } = manifest;
  const lines = [
    `${amount(keys, 'key')} at revision ${revision}, ${sizeText(sizeBytes)}, rescued from ${originText(manifest)} of cluster ${clusterId}${alarmText(alarms)}`,
    ...rescueWarnings(manifest),
  ];
  return lines.join('\n  ');
}

/** What the result of a rescue lacks, as clauses. */
export function rescueWarnings({ rescued }: Partial<Manifest> = {}): string[] {
  const { isPointInTime, doubts = [] } = rescued ?? {};
  return [
    ...(isPointInTime ? ['it ends at a point in time, and the cluster had later writes'] : []),
    ...(doubts.length > 0 ? [`acknowledged writes may be missing, ${becauseOf(doubts)}`] : []),
  ];
}

/** `the database of m2 and the log of m1` */
export function originText({ rescued }: Manifest): string {
  const { database, logs = [] } = rescued ?? {};
  const isBackup = database !== undefined && /\.(?:db|snap\w*)$/.test(database);
  return [
    database && (isBackup ? `the backup ${basename(database)}` : `the database of ${database}`),
    logs.length > 0 && `the ${logs.length === 1 ? 'log' : 'logs'} of ${listed(logs)}`,
  ]
    .filter(Boolean)
    .join(' and ');
}

/** Which other members have the data of the backup; nothing if there are none. */
export function comparisonLines(comparison: DataComparison | undefined): string[] {
  const { same = [], notCompared = [], neverCompared = [] } = comparison ?? {};
  return [
    ...(same.length > 0 ? [`  the same keys as ${listed(same)}`] : []),
    ...notCompared.concat(neverCompared).map((each) => `  data not compared: ${each}`),
  ];
}

/** Alarms are restored with the keys. */
export function alarmText(alarms: readonly Alarm[]): string {
  const raised = alarms.map(({ alarm, memberId }) => `${alarm} of member ${memberId}`);
  return raised.length === 0 ? '' : `, with the alarm ${raised.join(', ')}`;
}

export function sizeText(bytes: number): string {
  if (bytes < 1 << 20) return `${Math.ceil(bytes / 1024)} KiB`;
  if (bytes < 1 << 30) return `${(bytes / (1 << 20)).toFixed(1)} MiB`;
  return `${(bytes / (1 << 30)).toFixed(2)} GiB`;
}

/** How recent the data of a backup is: `taken 2027-01-10T07:17:02.011Z, 5 minutes old` */
export const takenText = (manifest: Manifest): string =>
  `${isRescued(manifest) ? 'rescued at' : 'taken'} ${manifest.takenAt}, ${recencyText(manifest)}`;

/** The age of a backup, or the revision of a rescued one. */
export const recencyText = (manifest: Manifest): string =>
  isRescued(manifest)
    ? `with the data up to revision ${manifest.revision}`
    : ageText(Date.now() - Date.parse(manifest.takenAt));

export function ageText(ms: number): string {
  const minutes = Math.floor(ms / 60_000);
  if (minutes < 0) return 'taken in the future, according to this clock';
  if (minutes < 1) return 'less than a minute old';
  if (minutes < 120) return `${amount(minutes, 'minute')} old`;
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours} hours old` : `${Math.floor(hours / 24)} days old`;
}
