import minorOf from 'semver/functions/minor.js';
import { readCatalog } from '../../backup/continuous/files/chains.ts';
import { newerBackup } from '../../backup/continuous/moment/newer-backup.ts';
import { backupPath } from '../../backup/packed/snapshot-source.ts';
import { openBackup } from '../../backup/take/open-backup.ts';
import { type VerifiedBackup, verifyBackup } from '../../backup/take/verify-backup.ts';
import { command, json } from '../command.ts';
import { exitCode } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';
import { print, say } from '../screen.ts';
import { skipHashCheck } from '../restore/restore-flags.ts';
import { alarmText, backupLine, sizeText, takenText } from './backup-lines.ts';
import { flawsOf } from './flaws.ts';
import { kubernetesLines } from './kubernetes-lines.ts';
import type { MomentFlags } from './moment-flags.ts';
import { ageCheck, backupFlags, manifestAt, namedBackup } from './name-backup.ts';
import { namedMoment } from './name-moment.ts';

export default command({
  flags: {
    ...backupFlags,
    'skip-hash-check': skipHashCheck,
    json,
  },
  notes: [
    'It checks the checksum, every page and every revision, so it finds damage that `etcdutl snapshot status` misses. To verify that a backup restores, run `drill rehearse FILE`.',
    'In a folder that `drill backup --follow` writes, it reads all files, and lists the periods that can be restored, the gaps and the large deletions. With `--until`, it saves that moment as a backup in `moments/`, and verifies that.',
  ],
  exitCodes: {
    0: 'The backup is intact',
    1: 'The backup does not match its manifest, is older than `--max-age`, or has a flaw that made `drill backup` fail',
    2: '`--max-age` is given, but the age of the backup is unknown',
    3: 'The file is damaged or not a snapshot, or drill cannot tell which backup of the folder to use',
  },
  run: async (flags) => {
    const { json: asJson, manifest, 'skip-hash-check': isAccepted } = flags;
    const requireRecent = ageCheck(flags);
    const catalog = await changesToVerify(flags);
    if (catalog)
      return (await import('./verify-folder.ts')).verifyFolder(catalog, asJson, requireRecent);
    const moment = await namedMoment(backupPath(flags.file), flags);
    const path = moment
      ? await (await import('./take-moment.ts')).takeMoment(moment, flags)
      : await namedBackup(flags);
    await using backup = await openBackup(path, manifest);
    const verified = await verifyBackup(backup, { skipHashCheck: isAccepted });
    const flaws = flawsOf(verified.summary, verified.manifest);
    const { copy: _, ...summary } = verified.summary;
    if (asJson) print(JSON.stringify({ ...verified, summary, flaws }, null, 2));
    else say(...verifiedLines(verified));
    if (flaws.length > 0) return exitCode.violated;
    requireRecent(path, moment ? manifestAt(moment) : verified.manifest);
    return exitCode.held;
  },
});

/** Those of a folder, unless a moment is named or the folder has gone on with full backups alone. */
async function changesToVerify({ file, until }: MomentFlags & { readonly file: string }) {
  if (until !== undefined) return undefined;
  const catalog = await readCatalog(backupPath(file));
  return catalog.newestName === undefined || (await newerBackup(catalog)) ? undefined : catalog;
}

/** What is unknown about a raw copy of a database. */
export const rawRisks = [
  'it has no checksum, so damaged values go unnoticed',
  'it lacks the last writes if its member was killed: they are only in `member/wal`',
];

export function verifiedLines({ summary, manifest }: VerifiedBackup): string[] {
  const { path, sha256, version, keys, revision, sizeBytes } = summary;
  // Since 3.6, a new cluster takes some seconds to record its storage version.
  const isYoung = summary.clusterVersion !== '' && minorOf(summary.clusterVersion) > 5;
  const format =
    version ||
    (isYoung ? `not yet recorded, cluster version ${summary.clusterVersion}` : 'etcd 3.5 or older');
  const whole = [
    summary.isRaw
      ? `${path} can be read`
      : `${path} is ${manifest?.lostKeys ? 'incomplete' : 'intact'}`,
    ...(summary.isRaw ? rawRisks.map((risk) => `  ${risk}`) : []),
    `  sha256 ${sha256}${summary.isRaw ? '' : ' (without the last 32 bytes)'}`,
    `  storage format: ${format}`,
    ...kubernetesLines(summary.kubernetes),
  ];
  const flaws = flawsOf(summary, manifest).map((flaw) => `  FAILED: ${flaw}`);
  if (manifest === undefined)
    return [
      ...whole,
      `  ${amount(keys, 'key')} at revision ${revision}, ${sizeText(sizeBytes)}${alarmText(summary.alarms)}`,
      '  no manifest: its age, and the revision of the cluster at that time, are unknown',
      ...flaws,
    ];
  return [
    ...whole,
    // Old manifests have no alarms, but the file does.
    `  ${backupLine({ ...manifest, alarms: [...summary.alarms] })}`,
    `  ${takenText(manifest)}; matches its manifest`,
    ...flaws,
  ];
}
