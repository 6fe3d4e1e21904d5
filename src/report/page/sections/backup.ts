import type { Rehearsal } from '../../../record/rehearsal.ts';
import { bytes, count, instant, prefixName } from '../../../lib/format.ts';
import type { ReportModel } from '../../model.ts';
import { html, type Safe, facts, row, scrolling, table } from '../html.ts';

/** The rehearsed backup: enough to identify the file, and its keys by prefix. */
export function backupSection({ backup }: ReportModel): Safe | null {
  if (backup === null) return null;
  const { snapshot, manifest, prefixes } = backup;
  return html`<section>
    <h2>Backup</h2>
    <div class="columns">
      ${facts('File', {
        path: snapshot.path,
        size: `${bytes(snapshot.sizeBytes)} (${count(snapshot.sizeBytes)} bytes)`,
        'SHA-256 of the database': snapshot.sha256,
        [manifest?.isRescued ? 'rescued' : 'taken']:
          manifest === null ? 'unknown, no manifest' : instant(manifest.takenAt),
        'cluster id': manifest?.clusterId ?? 'unknown, no manifest',
      })}
      ${facts('Keyspace', {
        revision: count(snapshot.revision),
        'compacted revision': count(snapshot.compactRevision),
        keys: count(snapshot.keys),
        'keys with a lease': count(snapshot.leasedKeys),
        leases: count(snapshot.leases),
        'stored revisions': count(snapshot.revisions),
        'deletes among them': count(snapshot.tombstones),
      })}
      ${facts('Original cluster', {
        'storage version': snapshot.version || 'below 3.6',
        'cluster version': snapshot.clusterVersion || 'unknown',
        'Raft index': count(snapshot.consistentIndex),
        'Raft term': snapshot.term === 0 ? 'unknown' : count(snapshot.term),
        alarms: snapshot.alarms.map(({ alarm }) => alarm).join(', ') || 'none',
        authentication: snapshot.authEnabled
          ? `on, ${count(snapshot.users)} users, ${count(snapshot.roles)} roles`
          : 'off',
      })}
    </div>
    ${memberTable(snapshot)} ${prefixTable(prefixes)}
  </section>`;
}

function memberTable({ members, version }: Rehearsal['snapshot']): Safe | null {
  if (members.length === 0) return null;
  // etcd before 3.5.26 does not store a promotion here, and 3.4 keeps the members from before a restore.
  const learner = version === '' ? 'learner, or promoted since' : 'learner';
  const headings = ['Member in the file', 'Role', 'Raft id', 'Peer URLs', 'Client URLs'];
  const rows = members.map(({ name, isLearner, id, peerUrls, clientUrls }) =>
    row([name, isLearner ? learner : 'voter', id, peerUrls.join(', '), clientUrls.join(', ')]),
  );
  return scrolling('Members in the file', table('lines', headings, rows));
}

function prefixTable(prefixes: Rehearsal['prefixes']): Safe | null {
  if (prefixes.length === 0) return null;
  const headings = ['Keys in the file', 'Keys restored', 'Size in the file', 'Size restored'];
  const rows = prefixes.map(({ prefix, keys, bytes: size, served }) =>
    row([
      prefixName(prefix),
      count(keys),
      served === null ? 'unknown' : count(served.keys),
      bytes(size),
      served === null ? 'unknown' : bytes(served.bytes),
      served && (served.keys === keys && served.bytes === size ? '✓ same' : '✗ different'),
    ]),
  );
  return scrolling('Keys by prefix', table('lines', ['Prefix', ...headings, ''], rows));
}
