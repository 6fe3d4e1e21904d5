import type { Doubt } from '../../backup/rescue/judge/doubt.ts';
import { type Deletions, largeDeletionKeys } from '../../backup/rescue/point-in-time.ts';
import type { Examined, Rescued } from '../../backup/rescue/rescue.ts';
import { isPointInTime } from '../../backup/take/manifest.ts';
import { quoted } from '../../lib/advice.ts';
import { amount, count } from '../../lib/format.ts';
import { listed } from '../../lib/listed.ts';
import { alarmText, originText } from '../backup/backup-lines.ts';

export function resultLines(rescued: Rescued, { judgement }: Examined): string[] {
  const { path, manifest, doubts, past } = rescued;
  const { read, voters } = judgement;
  const known = isPointInTime(manifest)
    ? [`  ✓ It has every write up to revision ${count(manifest.revision)}, and no later one`]
    : [
        `  ✓ No acknowledged write is missing: the logs of ${read} of ${amount(voters.length, 'voter')} were read`,
        '    That assumes disks that honor fsync, and files copied after the last write.',
      ];
  return [
    ...(past ? [...deletionLines(past), ''] : []),
    `  ✓ Rebuilt revision ${count(manifest.revision)} from ${originText(manifest)}, with etcd ${manifest.etcdVersion}`,
    ...(doubts.length === 0 ? known : doubts.map((doubt) => `  ? ${doubtText(doubt)}`)),
    `saved ${path}${alarmText(manifest.alarms ?? [])}`,
  ];
}

function doubtText(doubt: Doubt): string {
  switch (doubt.code) {
    case 'no-log':
      return 'The last writes may be missing: no member has a usable log. If etcd ran with `--wal-dir`, name those folders.';
    case 'unknown-voters':
      return 'The last writes may be missing: nothing says which members were voters.';
    case 'minority':
      return `The last writes may be missing: whole logs were read of only ${doubt.read} of ${amount(doubt.voters, 'voter')}. If another member has its files, add them.`;
    case 'gap':
      return `Entries ${count(doubt.reached + 1)} to ${count(doubt.last)} are missing: no log leads to them from a database. Add a newer backup with \`--backup\`, or more members.`;
    case 'forced':
      return 'Writes may be missing: `--force-new-cluster` dropped the last entries of a member. If you have the folders from before, rescue those.';
    case 'unproven-backup':
      return `Writes may be missing: the cluster began with a restore, and the log does not show that ${doubt.name} is from after that. Add more members, or a later backup.`;
    case 'other-release':
      return `Writes may be missing: the cluster has authentication, and etcd ${doubt.version} may deny what its release allowed. Name that release with \`--etcd\` or \`--etcd-program\`.`;
    case 'v2-data':
      return 'The keys of the v2 API are missing: no backup can contain them.';
    case 'histories': {
      const each = doubt.histories.map(
        ({ names, last }) => `${listed(names)} up to entry ${count(last)}`,
      );
      return `The logs have different histories: ${each.join('; ')}. The backup has only the first. To save another, name only its members.`;
    }
    case 'began-anew':
      return 'This may be a new cluster with the old ids: one of its first members never started in it. If etcd was started on empty disks, look for the old folders or a backup.';
    case 'blind-vote':
      return `Writes may be missing: ${doubt.name} voted after it had lost its disk, and the new leader dropped entries of ${listed(doubt.others)}. Compare with a rescue from only those folders.`;
    case 'other-backup':
      return `The members' files do not lead up to the backup ${doubt.path} (revision ${count(doubt.revision)}): they are outdated, or the cluster began anew. That backup may be the better one.`;
    case 'newer-database':
      return `Writes may be missing: the database of ${doubt.name} is at the higher revision ${count(doubt.revision)}. To save that database, rescue a copy of its folder alone, without \`wal\`.`;
    case 'overlooked-data':
      return `Keys may be missing: ${doubt.name} started empty, although ${doubt.path} has older data with more keys. The backup has only what was written since.`;
    case 'unseen-folders':
      return `Keys may be missing: the cluster began on empty disks, and drill could not look for older data on that of ${doubt.name}. Remove the cause in the warning, or look for another \`member\` folder there yourself.`;
    case 'replay-failed':
      return 'The files may have more: etcd ended early in another replay. If the warning names a cause on this machine, remove it and run the command again.';
    case 'differs-from-log':
      return `Values may be wrong: the database of ${doubt.name} has a write that the log lacks. Add a backup with \`--backup\`, or more members.`;
    case 'databases-differ':
      return `Values may be wrong: ${doubt.name} and ${doubt.other} differ at revision ${count(doubt.revision)}. Add a backup with \`--backup\`, or more members.`;
  }
}

export function deletionLines({ deletions, firstRevision, lastRevision }: Deletions): string[] {
  const span = `between revisions ${count(firstRevision)} and ${count(lastRevision)}`;
  if (deletions.length === 0) return [`No deletion of ${largeDeletionKeys} or more keys ${span}.`];
  return [
    `Large deletions ${span}:`,
    ...deletions.map(
      ({ revision, keys, prefix }) =>
        `  revision ${revision}: ${amount(keys, 'key')}${prefix && ` that begin with ${quoted(prefix)}`}; \`--until ${revision - 1}\` has them`,
    ),
  ];
}
