import { emptied } from '../etcd/hash-in-turn.ts';
import { recoveriesOf, recoveryTimeMs } from '../facts/steps.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import { backupText, type Rehearsal, rehearsalOf } from '../record/rehearsal.ts';
import { bytes, count, duration, quantity, amount } from '../lib/format.ts';
import { lacksKeys } from '../facts/lacks-keys.ts';
import { type Assertion, defineCheck, type Findings, measurement } from './assertion.ts';
import { isAboutUser } from './evidence/exit-reason.ts';
import { isCompacted } from '../etcd/error.ts';

/** What every rehearsal of a backup is judged by. */
export const rehearsalAssertions: readonly (() => Assertion)[] = [
  rehearsed('backup.file', 'The file is intact', file),
  rehearsed('backup.manifest', 'The file matches its manifest', manifestMatches),
  rehearsed('backup.restores', 'A healthy cluster starts from the backup', restores),
  restored('backup.keyspace', 'Every key is served as it was backed up', keyspace),
  restored('backup.members-agree', 'All members have the same data', membersAgree),
  restored('backup.writes', 'The restored cluster accepts writes', writes),
  restored('backup.keys-stay', 'No restored key disappears', keysStay),
  restored('backup.alarms', 'The restored cluster has no alarm', noAlarms),
  rehearsed('backup.quota', 'The database fits its quota', quotaFits),
  rehearsed('backup.next-minor', 'The next minor version of etcd can restore it', upgrades),
  rehearsed('backup.live', 'The live cluster had the same number of keys', sameAsLive),
  rehearsed('backup.changes', 'Saved changes lead to the next full backup', changesLead),
];

function rehearsed(
  name: string,
  title: string,
  judge: (rehearsal: Rehearsal, run: RecordedRun) => Findings,
): () => Assertion {
  return defineCheck(name, title, (run) => {
    const rehearsal = rehearsalOf(run);
    return rehearsal === null ? { skipped: 'No backup was rehearsed' } : judge(rehearsal, run);
  });
}

type Restored = NonNullable<Rehearsal['restored']>;

/** The same, about the restored cluster. */
function restored(
  name: string,
  title: string,
  judge: (cluster: Restored, rehearsal: Rehearsal) => Findings,
): () => Assertion {
  return rehearsed(name, title, (rehearsal) =>
    rehearsal.restored === undefined
      ? { gaps: ['The rehearsal ended before the comparison'] }
      : judge(rehearsal.restored, rehearsal),
  );
}

/** A damaged file is refused before the run, so this records what was read. */
function file({ snapshot }: Rehearsal): Findings {
  const { isRaw, revisions, tombstones, orphanedKeys } = snapshot;
  const counts = { revisions, tombstones };
  if (orphanedKeys)
    return {
      violations: [
        `Keys that never expire, because the file lacks their lease: ${count(orphanedKeys)}`,
      ],
      counts,
    };
  if (!isRaw)
    return { held: `Checksum, pages and ${count(revisions)} revisions are correct`, counts };
  const skipped = `Pages and ${count(revisions)} revisions are correct; without a checksum, damaged values go unnoticed`;
  return { skipped, counts };
}

function manifestMatches({ manifest, manifestErrors }: Rehearsal): Findings {
  if (manifest === null) return { skipped: 'There is no manifest next to the file' };
  const [consequence] = manifestErrors;
  if (consequence !== undefined) return { violations: manifestErrors, consequence };
  if (manifest.lostKeys) return { violations: [`The backup ${lacksKeys(manifest.lostKeys)}`] };
  const late = manifest.survivor ? '; the last writes before it may be missing' : '';
  const held = `Size, checksum, revision and keys match the ${backupText(manifest)}${late}`;
  return { held };
}

function restores(_rehearsal: Rehearsal, run: RecordedRun): Findings {
  const [recovery] = recoveriesOf(run);
  if (recovery === undefined || recovery.outcome === 'running')
    return { gaps: ['The restore did not finish'] };
  const { failure } = recovery;
  if (failure !== undefined)
    return failure.violated ? { violations: [failure.error] } : { gaps: [failure.error] };
  const tookMs = recoveryTimeMs(recovery);
  return {
    held: `All members healthy after ${duration(tookMs)}`,
    measurements: recovery.isUnseen
      ? []
      : [measurement('rto.full-service', 'Restored (RTO)', tookMs)],
  };
}

function keyspace({ comparison }: Restored, { snapshot }: Rehearsal): Findings {
  if (comparison.kind === 'unknown') {
    const { reason } = comparison;
    const remedy = isAboutUser(reason) ? '. Set `--user` to a user with the role root' : '';
    return { gaps: [`The keys could not be read: ${reason}${remedy}`] };
  }
  const { served, matched, lost, changed, extra, differences } = comparison.value;
  const { keys } = snapshot;
  const counts = { 'in the file': keys, served, matched };
  const wrong = lost + changed + extra;
  if (keys === 0 && served === 0 && wrong === 0)
    return { gaps: ['The backup has no keys, so there was nothing to compare'], counts };
  const more = wrong - differences.length;
  const isWhole = matched === keys && served === keys;
  return {
    violations: [
      ...differences,
      more > 0 && `${amount(more, 'more key')} ${more === 1 ? 'differs' : 'differ'}`,
    ],
    consequence: `${amount(lost, 'key')} lost, ${count(changed)} changed, ${count(extra)} not in the file`,
    gaps: [
      !isWhole &&
        `Two comparisons disagree: ${count(matched)} of ${count(keys)} keys matched among ${count(served)} served, then all did`,
    ],
    held: `${count(matched)} of ${count(keys)} keys match (${bytes(snapshot.keyBytes + snapshot.valueBytes)}), with revisions and leases`,
    counts,
  };
}

function membersAgree({ members }: Restored, { snapshot }: Rehearsal): Findings {
  const { revision, keys, compactRevision } = snapshot;
  const hashes = new Map<number, string[]>();
  const silent: string[] = [];
  for (const { name, hash } of members) {
    if (hash.kind === 'unknown') silent.push(`${name} returned no hash: ${hash.reason}`);
    else hashes.set(hash.value, [...(hashes.get(hash.value) ?? []), name]);
  }
  const sides = [...hashes].map(([hash, names]) => `${hash} on ${names.join(', ')}`);
  if (sides.length > 1 && keys === 0 && compactRevision > 0)
    return { gaps: [`The hashes cannot be compared: ${emptied.notHashed}`] };
  return {
    violations: [sides.length > 1 && `HashKV differs at revision ${revision}: ${sides.join('; ')}`],
    gaps: silent.slice(0, 1),
    skipped: members.length === 1 && 'The restored cluster has only one member',
    held: `Same HashKV at revision ${revision}`,
    counts: { members: members.length },
  };
}

function writes({ write }: Restored, { snapshot: { revision } }: Rehearsal): Findings {
  if (write.kind === 'unknown') {
    // A slow machine says nothing about the backup.
    if (write.isTimeout) return { gaps: [write.reason] };
    const refused = `The write was refused: ${write.reason}`;
    return isAboutUser(write.reason)
      ? { gaps: [`${refused}. Set \`--user\` to a user with the role root`] }
      : { violations: [refused] };
  }
  const held = `First write at revision ${write.value}, the backup ends at ${revision}`;
  return { violations: [write.value <= revision && held], held };
}

/** Keys may only disappear if their leases can expire. */
function keysStay({ keysAtEnd, write }: Restored, { snapshot }: Rehearsal): Findings {
  if (keysAtEnd.kind === 'unknown')
    return { gaps: [`The keys could not be counted: ${keysAtEnd.reason}`] };
  const expected = snapshot.keys + (write.kind === 'found' ? 1 : 0);
  // A write that was not acknowledged may have been executed.
  const unacknowledged = write.kind === 'found' ? 0 : 1;
  const gone = expected - keysAtEnd.value;
  const { leasedKeys } = snapshot;
  const leases = `with a lease: ${count(leasedKeys)}`;
  return {
    violations: [
      (gone < -unacknowledged || gone > leasedKeys) &&
        `${amount(keysAtEnd.value, 'key')} at the end, expected ${count(expected)}; ${leases}`,
    ],
    held:
      gone <= 0
        ? `No key disappeared: ${count(snapshot.keys)} restored`
        : `${amount(gone, 'key')} expired, ${leases}`,
    counts: { expected, 'at the end': keysAtEnd.value, 'with a lease': leasedKeys },
  };
}

/** Alarms are stored with the data, and can come back with it. */
function noAlarms({ alarms }: Restored, { snapshot }: Rehearsal): Findings {
  if (alarms.kind === 'unknown') return { gaps: [`The alarms are unknown: ${alarms.reason}`] };
  const inFile = snapshot.alarms.map(({ alarm }) => alarm).join(', ');
  const active = alarms.value.map(({ memberId, alarm }) => `${alarm} on member ${memberId}`);
  const origin = inFile === '' ? '' : ', restored from the backup';
  return {
    violations: [
      active.length > 0 &&
        `${active.join(', ')}${origin}. Fix the cause and disarm it after every restore`,
    ],
    held: `No alarm is active${inFile === '' ? '' : `; the restore cleared ${inFile}`}`,
  };
}

/** Above it, the database soon needs compaction and defragmentation. */
const tightPercent = 80;

function quotaFits({ snapshot, quota, restored: cluster }: Rehearsal): Findings {
  const sizes = (cluster?.members ?? []).map(({ dbSizeBytes }) => dbSizeBytes);
  const known = sizes.flatMap((size) => (size.kind === 'found' ? [size.value] : []));
  const sizeBytes = Math.max(snapshot.databaseBytes, ...known);
  const percent = (100 * sizeBytes) / quota.bytes;
  const whose = quota.isDefault ? 'default quota, set yours with `--quota`' : 'quota';
  const used = `${quantity(percent, 'percent')} used: ${bytes(sizeBytes)} of ${bytes(quota.bytes)} (${whose})`;
  const measurements = [measurement('quota.used', 'Quota used', percent, 'percent', 100)];
  if (percent >= 100) {
    const full = `${used}. The first write would raise NOSPACE`;
    return { ...(quota.isDefault ? { gaps: [full] } : { violations: [full] }), measurements };
  }
  return {
    gaps: [known.length < sizes.length && `${used}, but a member did not return its size`],
    held: `${used}${percent < tightPercent ? '' : '. Compact and defragment soon'}`,
    measurements,
  };
}

function upgrades({ nextMinor, snapshot }: Rehearsal): Findings {
  if (nextMinor === undefined) return { skipped: 'The rehearsal ended before this test' };
  if (nextMinor.kind === 'not-tried') return { skipped: nextMinor.reason };
  const { version } = nextMinor;
  if (nextMinor.kind === 'failed')
    return { violations: [`etcd ${version} does not start from it: ${nextMinor.reason}`] };
  if (nextMinor.kind === 'unknown')
    return { gaps: [`The test with etcd ${version} failed: ${nextMinor.reason}`] };
  const { keys } = nextMinor;
  if (keys.kind === 'unknown')
    return { gaps: [`etcd ${version} started, but did not return its keys: ${keys.reason}`] };
  const held = `etcd ${version} has ${count(keys.value)} of ${count(snapshot.keys)} keys`;
  return {
    violations: [keys.value !== snapshot.keys && held],
    held,
    counts: { keys: keys.value },
  };
}

function sameAsLive({ live, manifest, snapshot }: Rehearsal): Findings {
  if (live === undefined) return { skipped: 'Compare one with `--compare-endpoints`' };
  if (live.kind === 'unknown') {
    const { reason } = live;
    // Every cluster compacts sooner or later. Anything else may be a wrong address.
    return isCompacted(reason) ? { skipped: reason } : { gaps: [reason] };
  }
  const { endpoint, clusterId, keys, revision } = live.value;
  if (manifest !== null && manifest.clusterId !== clusterId)
    return {
      gaps: [
        `${endpoint} is in cluster ${clusterId}, but the backup is from cluster ${manifest.clusterId}`,
      ],
    };
  const held = `${amount(keys, 'key')} at revision ${snapshot.revision}, ${count(snapshot.keys)} in the file (${count(revision - snapshot.revision)} revisions since)`;
  return {
    violations: [keys !== snapshot.keys && held],
    held,
    counts: { 'in the file': snapshot.keys, live: keys },
  };
}

function changesLead({ changes }: Rehearsal): Findings {
  if (changes === undefined) return { skipped: 'No folder of `backup --follow` was rehearsed' };
  if (changes.kind === 'not-compared')
    return {
      skipped: `Not compared: ${changes.isAcrossGap ? 'a gap' : 'no other one'} comes before the last full backup`,
    };
  if (changes.kind !== 'compared')
    return changes.kind === 'failed'
      ? { violations: [changes.reason] }
      : { gaps: [changes.reason] };
  const { revisions, keys, differing } = changes;
  const replayed = `after a replay of ${amount(revisions, 'revision')}`;
  return {
    violations: [differing > 0 && `${amount(differing, 'key differs', 'keys differ')} ${replayed}`],
    held: `${count(keys)} of ${count(keys)} keys match ${replayed}`,
    counts: { revisions, keys, differing },
  };
}
