/** A flaw of released etcd versions, as its row in the table describes it. */
interface Row {
  /** Completes "etcd 3.5.2 …". */
  readonly what: string;
  /** Releases that have it, as a range for `semver`. */
  readonly affects: string;
  /** Only clusters with one member, or with authentication, are concerned. */
  readonly only?: 'single' | 'auth';
  /** The releases with its fix that are newer than all that the tables cover. */
  readonly laterFixes?: readonly string[];
  /** Where it is described, if its id is neither an issue, a pull request nor an advisory of etcd. */
  readonly source?: string;
}

const code = 'https://github.com/etcd-io/etcd/blob/v3.7.3/server';

/**
 * Checked against etcd's changelogs and sources, by id: the number of an issue or a pull request, or an advisory.
 * docs/etcd-bugs.md tells which of them drill finds.
 */
export const knownFlaws = {
  /** Acknowledged writes are lost or deleted, or members have different data. */
  data: {
    11613: {
      what: 'can corrupt the database if a defragmentation runs after one that was interrupted',
      affects: '<3.3.19 || 3.4.0 - 3.4.3',
    },
    11651: {
      what: 'can leave members with different data after a restart',
      affects: '<3.3.21 || 3.4.0 - 3.4.7',
      only: 'auth',
    },
    13676: {
      what: 'can leave members with different data after a restart if leases have negative ids',
      affects: '<3.4.20 || 3.5.0 - 3.5.2',
    },
    13766: {
      what: 'can leave members with different data after a SIGKILL under load',
      affects: '3.5.0 - 3.5.2',
    },
    14355: {
      what: 'can leave members with different data after a restart',
      affects: '3.4.20',
      only: 'auth',
    },
    14370: {
      what: 'can lose acknowledged writes of a single-member cluster',
      affects: '<3.4.21 || 3.5.0 - 3.5.4',
      only: 'single',
    },
    14648: {
      what: 'can leave members with different data after one recovered from a snapshot',
      affects: '<3.4.22 || 3.5.0 - 3.5.5',
      only: 'auth',
    },
    14733: {
      what: 'can leave members with different data after a crash during a defragmentation',
      affects: '3.5.0 - 3.5.5',
    },
    15247: {
      what: 'can delete the keys of leases that were kept alive, after the leader was paused',
      affects: '<3.4.31 || 3.4.34 - 3.4.45 || 3.5.0 - 3.5.12 || >=3.5.16',
    },
    18667: {
      what: 'leaves members with different data after a transaction that writes and reads a compacted revision',
      affects: '<3.7.0',
    },
    18799: {
      what: 'can write a part of a transaction before it crashes',
      affects: '3.5.5 - 3.5.16',
    },
    20055: {
      what: 'can leave members with different data after `--force-new-cluster`',
      affects: '<3.5.22 || 3.6.0',
    },
    20271: {
      what: 'can corrupt a member that catches up from a snapshot during a defragmentation',
      affects: '<3.4.38 || 3.5.0 - 3.5.22 || 3.6.0 - 3.6.4',
    },
    22376: {
      what: 'can lose keys in a compaction to the very transaction that deleted and rewrote them',
      affects: '3.4.34 - 3.4.45 || >=3.5.16',
    },
  },
  /** Reads, watches or leases give wrong answers. */
  reads: {
    9086: {
      what: 'can lose events of a watch after its member was cut off',
      affects: '<3.3.1',
    },
    12385: {
      what: 'tells watches that they lack permission if their member has forgotten their token',
      affects: '<3.4.22 || 3.5.0 - 3.5.5',
      only: 'auth',
    },
    15220: {
      what: 'can notify a watch of progress before it sends the events',
      affects: '<3.4.25 || 3.5.0 - 3.5.7',
    },
    15271: {
      what: 'can send a watch back in time when its member catches up from a snapshot',
      affects: '<3.4.25 || 3.5.0 - 3.5.7',
    },
    17612: {
      what: 'can lose events of a slow watch after a compaction',
      affects: '<3.4.31 || 3.5.0 - 3.5.12',
    },
    17704: {
      what: 'can report a lease without end after a change of leader',
      affects: '<3.4.32 || 3.5.0 - 3.5.13',
    },
    17780: {
      what: 'can go back to an older revision after a crash during a compaction',
      affects: '<3.4.32 || 3.5.0 - 3.5.13',
    },
    18089: {
      what: 'can hide a deletion from a watch after a compaction',
      affects: '<3.4.34 || 3.5.0 - 3.5.15',
    },
    19179: {
      what: 'can hide a deletion from a watch after a crash during a compaction',
      affects: '<3.4.36 || 3.5.0 - 3.5.17',
    },
    20221: {
      what: 'sends older events to a watch that starts at a future revision',
      affects: '<3.4.38 || 3.5.0 - 3.5.21 || 3.6.0 - 3.6.1',
    },
    20418: {
      what: 'can answer linearizable reads with old data after a pause',
      affects: '3.4.20 - 3.4.41 || 3.5.0 - 3.5.27 || 3.6.0 - 3.6.8',
    },
    20615: {
      what: 'can confirm the renewal of a lease that is already revoked',
      affects: '<3.4.38 || 3.5.0 - 3.5.22 || 3.6.0 - 3.6.4',
    },
    22652: {
      what: 'can answer linearizable reads with old data on a leader that was removed from a cluster of two',
      affects: '<3.5.36 || >=3.6.0',
    },
    'watch without previous values': {
      what: 'can leave out the previous values in the first events of a watch',
      affects: '>=3.3.0',
      source: `${code}/etcdserver/api/v3rpc/watch.go#L340-L348`,
    },
  },
  /** Clients may do or see more than they are allowed to. */
  permissions: {
    10366: {
      what: 'lets clients of the HTTP gateway act as the user in the certificate of the member',
      affects: '<3.3.11',
      only: 'auth',
    },
    15653: {
      what: 'keeps passwords of users in memory, where debugging can reveal them (CVE-2021-28235)',
      affects: '<3.4.25 || 3.5.0 - 3.5.7',
      only: 'auth',
    },
    15815: {
      what: 'lists the keys of a lease to users who may not read them',
      affects: '<3.4.26 || 3.5.0 - 3.5.8',
      only: 'auth',
    },
    17158: {
      what: 'can apply the permissions of a user or role for a moment after its deletion',
      affects: '<3.4.30 || 3.5.0 - 3.5.11',
      only: 'auth',
    },
    22386: {
      what: 'checks no permissions of deletions and user changes during the alarm NOSPACE',
      affects: '<3.5.36',
      only: 'auth',
    },
    23024: {
      what: 'lets a user who may read or delete one key do so with all later keys',
      affects: '<3.5.37 || 3.6.0 - 3.6.17 || 3.7.0 - 3.7.4',
      only: 'auth',
    },
    23150: {
      what: 'lets clients of the gRPC gateway act as the user in the certificate of the member',
      affects: '<3.5.38 || 3.6.0 - 3.6.18 || 3.7.0 - 3.7.5',
      laterFixes: ['3.5.38', '3.6.19', '3.7.6'],
      only: 'auth',
    },
    'GHSA-3wh4-j44w-pg92': {
      what: 'accepts revoked client certificates with `--listen-client-http-urls`',
      affects: '3.4.25 - 3.4.45 || 3.5.8 - 3.5.31 || 3.6.0 - 3.6.12',
    },
    'GHSA-q8m4-xhhv-38mg': {
      what: 'lets any client compact, disarm alarms, use leases and list members',
      affects: '<3.4.42 || 3.5.0 - 3.5.27 || 3.6.0 - 3.6.8',
      only: 'auth',
    },
    'GHSA-rfx7-8w68-q57q': {
      what: 'ignores permissions in nested transactions',
      affects: '<3.4.42 || 3.5.0 - 3.5.27 || 3.6.0 - 3.6.8',
      only: 'auth',
    },
    'GHSA-x35m-3gp4-4fh5': {
      what: 'reveals previous values to users who may not read them',
      affects: '<3.4.44 || 3.5.0 - 3.5.29 || 3.6.0 - 3.6.10',
      only: 'auth',
    },
    'GHSA-xg4h-6gfc-h4m8': {
      what: 'lets a user who may read one key watch all later keys',
      affects: '<3.5.33 || 3.6.0 - 3.6.13 || 3.7.0',
      only: 'auth',
    },
  },
  /** Members crash, do not start, or shut clients out. */
  availability: {
    10219: {
      what: 'may not start after a crash while it received a snapshot',
      affects: '<3.3.21 || 3.4.0 - 3.4.7',
    },
    11308: {
      what: 'can delete log files that it needs to start again while it stops',
      affects: '<3.3.18 || 3.4.0 - 3.4.3',
    },
    11918: {
      what: 'does not start again once it has deleted old log files',
      affects: '3.3.21 || 3.4.8',
    },
    13946: {
      what: 'may not start again after it refused a request',
      affects: '3.5.3',
      only: 'auth',
    },
    14429: {
      what: 'may not start after a power cut if its alarms were listed before',
      affects: '3.5.3 - 3.5.4',
    },
    15090: {
      what: 'may not start after a power cut (`max entry size limit exceeded`)',
      affects: '3.5.5 - 3.5.6',
    },
    19557: {
      what: 'turns promoted learners back into learners when it is upgraded to 3.6',
      affects: '<3.5.26',
    },
    20370: {
      what: 'may not start after an upgrade, although there is no data of the v2 API',
      affects: '3.6.0 - 3.6.2',
    },
    20387: {
      what: 'may not start after an upgrade if a learner was promoted',
      affects: '3.6.0 - 3.6.3',
    },
    20967: {
      what: 'can bring removed members back when it is upgraded to 3.6',
      affects: '<3.5.26',
    },
    21516: {
      what: 'refuses the member list to users without the role root, so that clients such as Patroni may find no member',
      affects: '3.4.42 || 3.5.28 || 3.6.9',
      only: 'auth',
    },
    21694: {
      what: 'forgets that a member is a learner when its address is changed',
      affects: '3.4.0 - 3.5.30 || 3.6.0 - 3.6.11',
    },
    22340: {
      what: 'may not start after a power cut while it received a snapshot',
      affects: '<3.5.35 || 3.6.0 - 3.6.14 || 3.7.0 - 3.7.1',
    },
    22655: {
      what: 'may never start again after `--force-new-cluster` if its database is ahead of its log',
      affects: '3.5.22 - 3.5.35 || 3.6.1 - 3.6.16 || 3.7.0 - 3.7.3',
    },
    22999: {
      what: 'may not start after a power cut that follows a defragmentation',
      affects: '<3.5.37 || 3.6.0 - 3.6.17 || 3.7.0 - 3.7.4',
    },
    23079: {
      what: 'can take minutes to notice that the link to a peer has gone silent',
      affects: '3.5.0 - 3.5.36 || 3.6.0 - 3.6.17 || 3.7.0 - 3.7.4',
    },
    'GHSA-6vch-q96h-7gc3': {
      what: 'can be exhausted by clients that never finish their TLS handshake',
      affects: '<3.5.33 || 3.6.0 - 3.6.13 || 3.7.0',
    },
    'power cut while joining': {
      what: 'can come back without data if a new member loses power while it joins',
      affects: '>=3.6.0',
      source: `${code}/storage/backend.go#L59-L68`,
    },
    'log entries of 3.5': {
      what: 'panics on log entries from before 3.6',
      affects: '3.7.0 - 3.7.3',
      source: `${code}/etcdserver/apply/apply.go`,
    },
  },
} as const satisfies Readonly<Record<string, Readonly<Record<string, Row>>>>;

export type FlawKind = keyof typeof knownFlaws;
export type FlawId = {
  [kind in FlawKind]: `${keyof (typeof knownFlaws)[kind] & (string | number)}`;
}[FlawKind];

export interface Flaw extends Row {
  readonly id: FlawId;
  readonly kind: FlawKind;
  readonly source: string;
}
