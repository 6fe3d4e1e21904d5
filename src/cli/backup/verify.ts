import minorOf from 'semver/functions/minor.js';
import { openBackup } from '../../backup/take/open-backup.ts';
import { type VerifiedBackup, verifyBackup } from '../../backup/take/verify-backup.ts';
import { command, json } from '../command.ts';
import { exitCode } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';
import { print, say } from '../screen.ts';
import { skipHashCheck } from '../restore/restore-flags.ts';
import { ageText, alarmText, backupLine, sizeText } from './backup-lines.ts';
import { flawsOf } from './flaws.ts';
import { kubernetesLines } from './kubernetes-lines.ts';
import { ageCheck, backupFlags, namedBackup } from './name-backup.ts';

export default command({
  flags: {
    ...backupFlags,
    'skip-hash-check': skipHashCheck,
    json,
  },
  notes: [
    'Reads the checksum, every page and every revision; `etcdutl snapshot status` does not, and accepts damaged files. To verify that a backup restores, run `drill rehearse FILE`.',
  ],
  exitCodes: {
    0: 'The backup is intact',
    1: 'The backup does not match its manifest, is older than `--max-age`, or has a flaw that made `drill backup` fail',
    2: 'With `--max-age`: its age is unknown',
    3: 'The file is damaged or not a snapshot, or the newest backup of the folder is in doubt',
  },
  run: async (flags) => {
    const { json: asJson, manifest, 'skip-hash-check': isAccepted } = flags;
    const requireRecent = ageCheck(flags);
    const path = await namedBackup(flags);
    await using backup = await openBackup(path, manifest);
    const verified = await verifyBackup(backup, { skipHashCheck: isAccepted });
    const flaws = flawsOf(verified.summary, verified.manifest);
    const { copy: _, ...summary } = verified.summary;
    if (asJson) print(JSON.stringify({ ...verified, summary, flaws }, null, 2));
    else say(...verifiedLines(verified));
    if (flaws.length > 0) return exitCode.violated;
    requireRecent(path, verified.manifest);
    return exitCode.held;
  },
});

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
  const ageMs = Date.now() - Date.parse(manifest.takenAt);
  return [
    ...whole,
    // Old manifests have no alarms, but the file does.
    `  ${backupLine({ ...manifest, alarms: [...summary.alarms] })}`,
    `  taken ${manifest.takenAt}, ${ageText(ageMs)}; matches its manifest`,
    ...flaws,
  ];
}
