/** What drill knows about a minor version of etcd, by etcd's changelogs and upgrade guides. */
export interface MinorVersion {
  /** The newest release that the table of flaws covers. */
  readonly newest: string;
  /** The release that drills use on the way to another minor version: every source has it. */
  readonly inDrills: string;
  /** What every member must run before an upgrade to this minor version. */
  readonly upgradeFrom?: string;
  /** Members of this minor version can replace those of the next one, if they have this release and this flag. */
  readonly downgrade?: { readonly least: string; readonly flag: string };
  /** Flags with which it does not start, although the previous minor version had them; `*` stands for any ending. */
  readonly removedFlags: readonly string[];
  /** Flags with which no release of the previous minor version starts. */
  readonly addedFlags?: readonly string[];
}

export const minorVersions: Readonly<Record<number, MinorVersion>> = {
  3: { newest: '3.3.27', inDrills: '3.3.25', removedFlags: [] },
  4: {
    newest: '3.4.45',
    inDrills: '3.4.23',
    downgrade: { least: '3.4.32', flag: '--next-cluster-version-compatible' },
    removedFlags: ['--ca-file', '--peer-ca-file'],
  },
  5: {
    newest: '3.5.37',
    inDrills: '3.5.35',
    removedFlags: [
      '--debug',
      '--experimental-backend-bbolt-freelist-type',
      '--log-output',
      '--log-package-levels',
      '--logger=capnslog',
      '--next-cluster-version-compatible',
    ],
    addedFlags: [
      '--backend-bbolt-freelist-type',
      '--client-cert-file',
      '--client-key-file',
      '--enable-log-rotation',
      '--experimental-bootstrap-defrag-threshold-megabytes',
      '--experimental-compact-hash-check-*',
      '--experimental-compaction-sleep-interval',
      '--experimental-distributed-tracing-*',
      '--experimental-downgrade-check-time',
      '--experimental-enable-distributed-tracing',
      '--experimental-memory-mlock',
      '--experimental-snapshot-catchup-entries',
      '--experimental-stop-grpc-service-on-defrag',
      '--experimental-txn-mode-write-with-shared-buffer',
      '--log-rotation-config-json',
      '--peer-client-cert-file',
      '--peer-client-key-file',
      '--raft-read-timeout',
      '--raft-write-timeout',
      '--self-signed-cert-validity',
      '--socket-reuse-*',
      '--v2-deprecation',
    ],
  },
  6: {
    newest: '3.6.18',
    inDrills: '3.6.16',
    upgradeFrom: '3.5.32',
    removedFlags: [
      '--auto-compaction-mode=',
      '--discovery-fallback=proxy',
      '--enable-v2',
      '--experimental-corrupt-check-time=-*',
      '--experimental-enable-v2v3',
      '--proxy',
      '--proxy-*',
      '--v2-deprecation=not-yet',
    ],
    addedFlags: [
      '--bootstrap-defrag-threshold-megabytes',
      '--compact-hash-check-time',
      '--compaction-batch-limit',
      '--compaction-sleep-interval',
      '--corrupt-check-time',
      '--discovery-cacert',
      '--discovery-cert',
      '--discovery-dial-timeout',
      '--discovery-endpoints',
      '--discovery-insecure-*',
      '--discovery-keepalive-*',
      '--discovery-key',
      '--discovery-password',
      '--discovery-request-timeout',
      '--discovery-token',
      '--discovery-user',
      '--distributed-tracing-*',
      '--downgrade-check-time',
      '--enable-distributed-tracing',
      '--experimental-warning-unary-request-duration',
      '--feature-gates',
      '--log-format',
      '--max-learners',
      '--memory-mlock',
      '--peer-skip-client-san-verification',
      '--snapshot-catchup-entries',
      '--warning-apply-duration',
      '--warning-unary-request-duration',
      '--watch-progress-notify-interval',
    ],
  },
  7: {
    newest: '3.7.5',
    inDrills: '3.7.5',
    upgradeFrom: '3.6.11',
    removedFlags: ['--discovery', '--discovery-proxy', '--experimental-*'],
  },
};
