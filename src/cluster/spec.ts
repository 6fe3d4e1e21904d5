import { z } from 'zod';
import { DrillError } from '../lib/errors.ts';
import { describeIssue } from '../lib/schema-issue.ts';
import { tlsFlags } from './tls-flags.ts';

const bytes = z.number().int().positive();
const milliseconds = z.number().int().positive();
const goDuration = /^(\d+|(\d+(\.\d+)?(ns|us|ms|s|m|h))+)$/;

/** etcd preallocates two files of 64 MB for its write-ahead log. */
export const smallestDiskBytes = 300 * 1024 * 1024;

const disk = z
  .number()
  .int()
  .min(smallestDiskBytes, {
    error: `etcd preallocates two WAL files of 64 MB: use at least ${smallestDiskBytes}`,
  });

/** A cluster's settings. Without a default here, etcd uses its own; drill needs to know the two timeouts. */
export const clusterSpec = z.strictObject({
  /** The size, which a scenario sets in `matrix` instead. An even number works, with a warning. */
  members: z.number().int().min(1).max(9).default(3),
  /** etcd version or image per member; the last one is used for all further members. */
  etcd: z.array(z.string()).min(1).optional(),
  /** `--heartbeat-interval`. */
  heartbeatMs: milliseconds.default(100),
  /** `--election-timeout`. */
  electionMs: milliseconds.max(50_000).default(1000),
  /** `--snapshot-count`. */
  snapshotCount: z.number().int().positive().optional(),
  /** How far a follower may lag before it needs a snapshot. Releases without this setting, such as 3.4, keep 5,000 entries. */
  catchUpEntries: z.number().int().positive().optional(),
  /** `--max-wals`; 0 means unlimited. */
  maxWals: z.number().int().nonnegative().optional(),
  /** `--max-snapshots`; 0 means unlimited. */
  maxSnapshots: z.number().int().nonnegative().optional(),
  /** `--quota-backend-bytes`; −1 means unlimited. */
  quotaBytes: z.union([bytes, z.literal(-1)]).optional(),
  /** `{ mode: 'periodic', retention: '1h' }` or `{ mode: 'revision', retention: '1000' }`. */
  autoCompaction: z
    .discriminatedUnion('mode', [
      z.strictObject({
        mode: z.literal('periodic'),
        retention: z.string().regex(goDuration, 'expected hours, or a Go duration as in "1h30m"'),
      }),
      z.strictObject({
        mode: z.literal('revision'),
        retention: z.string().regex(/^\d+$/, 'expected a number of revisions as in "1000"'),
      }),
    ])
    .optional(),
  /** `--backend-batch-limit`. */
  backendBatchLimit: z.number().int().positive().optional(),
  /** `--backend-batch-interval`. */
  backendBatchIntervalMs: milliseconds.optional(),
  /** `--max-request-bytes`. */
  maxRequestBytes: bytes.optional(),
  /** `--max-txn-ops`. */
  maxTxnOps: z.number().int().positive().optional(),
  /** `--max-concurrent-streams`. */
  maxConcurrentStreams: z.number().int().positive().optional(),
  /** `--enable-grpc-gateway`. */
  grpcGateway: z.boolean().optional(),
  /** `--pre-vote`. */
  preVote: z.boolean().optional(),
  /** Additional flags, as typed. A version that does not know one of them is refused. */
  extraFlags: z.array(z.string()).default([]),
  /** Flags that each version gets under the name that it knows: with or without `experimental-`, or as a feature gate. */
  portableFlags: z.array(z.string()).optional(),
  /** CPUs per member. */
  cpus: z.number().positive().optional(),
  /** Memory per member. */
  memoryBytes: z
    .number()
    .int()
    .min(32 * 1024 * 1024)
    .optional(),
  /** Separate disks for each member. */
  disks: z
    .strictObject({
      /** The size of the disk for the data directory, at least 300 MiB. */
      data: disk.optional(),
      /** The size of the disk for the write-ahead log, at least 300 MiB. */
      wal: disk.optional(),
      /** Adds a device-mapper layer, which `disk-latency` and `disk-errors` need. */
      mapper: z.boolean().default(false),
      /** Lets the disks lose power. */
      cloneable: z.boolean().default(false),
    })
    .default({ mapper: false, cloneable: false }),
  /** Zone per member, for targets such as `zone:a` and latency between zones. */
  zones: z.array(z.string().regex(/^[\w-]+$/, 'expected letters, digits, `_` or `-`')).optional(),
  /** TLS with client certificates for clients and peers. */
  tls: z.boolean().optional(),
  /** Authentication: the load may only use its own keys. */
  auth: z.boolean().optional(),
  /** Publish a port for an API server of Kubernetes on each member. */
  kubernetes: z.boolean().optional(),
});
export type ClusterSpec = z.infer<typeof clusterSpec>;
export type ClusterSpecInput = z.input<typeof clusterSpec>;

/** The flags of optional fields. */
export const fieldFlags = (
  spec: ClusterSpec,
): Record<string, string | number | boolean | undefined> => ({
  'snapshot-count': spec.snapshotCount,
  'snapshot-catchup-entries': spec.catchUpEntries,
  'max-wals': spec.maxWals,
  'max-snapshots': spec.maxSnapshots,
  'quota-backend-bytes': spec.quotaBytes,
  'auto-compaction-mode': spec.autoCompaction?.mode,
  'auto-compaction-retention': spec.autoCompaction?.retention,
  'backend-batch-limit': spec.backendBatchLimit,
  'backend-batch-interval': spec.backendBatchIntervalMs && `${spec.backendBatchIntervalMs}ms`,
  'max-request-bytes': spec.maxRequestBytes,
  'max-txn-ops': spec.maxTxnOps,
  'max-concurrent-streams': spec.maxConcurrentStreams,
  'enable-grpc-gateway': spec.grpcGateway,
  'pre-vote': spec.preVote,
});

/** Flags that drill sets itself, or that have a field. */
const ownedFlags = [
  'config-file',
  'name',
  'data-dir',
  'wal-dir',
  'initial-cluster',
  'initial-cluster-state',
  'initial-cluster-token',
  'initial-advertise-peer-urls',
  'listen-peer-urls',
  'listen-client-urls',
  'advertise-client-urls',
  'heartbeat-interval',
  'election-timeout',
  'logger',
  ...Object.keys(fieldFlags(clusterSpec.parse({}))),
];

/** Fills in defaults and throws if the settings are invalid. */
export function parseClusterSpec(input: ClusterSpecInput): ClusterSpec {
  const parsed = clusterSpec.safeParse(input);
  if (!parsed.success) {
    const [issue] = parsed.error.issues;
    if (!issue) throw parsed.error;
    const outermost = (path: readonly PropertyKey[]): string[] =>
      path.length === 0 ? Object.keys(clusterSpec.shape) : [];
    const problem = `${describeIssue(issue, 'cluster', outermost, input)}.`;
    throw new DrillError(problem, undefined, parsed.error);
  }
  const spec = parsed.data;
  if (spec.electionMs < 5 * spec.heartbeatMs)
    throw new DrillError(
      `electionMs is ${spec.electionMs}, but etcd needs at least 5 heartbeats of ${spec.heartbeatMs} ms: ` +
        `use ${5 * spec.heartbeatMs} or more.`,
    );
  if (spec.disks.mapper && spec.disks.cloneable)
    throw new DrillError(
      '`disks` has both `mapper` and `cloneable`, but a device-mapper layer cannot be cloned. Remove one of them, or `--power-cuts`.',
    );
  refuseOwnedFlags('extraFlags', spec.extraFlags, spec.tls === true);
  refuseOwnedFlags('portableFlags', spec.portableFlags ?? [], spec.tls === true);
  return spec;
}

/** Throws if `flags` contains one that drill sets itself. */
export function refuseOwnedFlags(where: string, flags: readonly string[], tls = true): void {
  const names = [...ownedFlags, ...(tls ? tlsFlags.map(flagName) : [])];
  const owned = flags.find((flag) => names.includes(flagName(flag)));
  if (owned === undefined) return;
  throw new DrillError(
    `${where} contains \`${owned}\`, which drill sets itself: use the field of the cluster instead, or leave it out.`,
  );
}

/** A warning if another size would tolerate as many failures. */
export function sizeWarning(members: number): string | undefined {
  if (members % 2 === 1 && members > 1) return undefined;
  if (members === 1) return 'A single member tolerates no failure.';
  const failures = members / 2 - 1;
  return `${members} members tolerate ${failures === 0 ? 'no' : failures} ${failures === 1 ? 'failure' : 'failures'}, like ${members - 1}: use an odd number.`;
}

/** `--pre-vote=false` → `pre-vote` */
export function flagName(flag: string): string {
  return flag.replace(/^--?/, '').split('=', 1)[0] ?? flag;
}
