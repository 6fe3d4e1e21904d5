import { z } from 'zod';
import { DrillError } from '../lib/errors.ts';
import { describeIssue } from '../lib/schema-issue.ts';
import { ownKeys, ownPrefix } from '../record/history/whole-range.ts';

/**
 * The operations of a load; the numbers of a mix are weights.
 *
 * - `put`, `get`, `delete`: one key; some writes ask for the previous value. With `putsPerTxn`, a `put` writes that
 *   many keys in one transaction;
 * - `serializable-get`: answered by the member alone, possibly stale;
 * - `past-get`: one key at an earlier revision;
 * - `range`: every key of the load; some sorted, limited, without values or only counted;
 * - `cas`: reads a key, then writes it if it has not changed since;
 * - `txn`: a transaction with a condition that reads and writes two keys; some contain another transaction;
 * - `range-txn`: writes a key on a condition on all keys of the load, which is slow with many keys.
 */
export const operationKinds = [
  'put',
  'get',
  'cas',
  'delete',
  'range',
  'txn',
  'serializable-get',
  'past-get',
  'range-txn',
] as const;
export type OperationKind = (typeof operationKinds)[number];

const weight = z.number().min(0);
const positive = z.number().int().min(1);

/** Parts of the load that a drill can switch off: `{ compaction: false }`. */
const parts = {
  /** Clients that grant, use, renew and revoke leases, or let them expire. */
  leases: z.strictObject({
    clients: positive.max(10_000).default(3),
    /** The longest time to live that they request. etcd may grant more. */
    maxTtlSeconds: positive.max(3600).default(4),
  }),
  /** Stock clients that compete for a lock. */
  lock: z.strictObject({ clients: positive.max(10_000).default(3) }),
  /** Clients that open all kinds of watches. */
  watches: z.strictObject({ clients: positive.max(10_000).default(3) }),
  /** A client that stops reading its watches until etcd has to wait, and then catches up. Off unless a drill sets it. */
  slowWatcher: z.strictObject({
    /** How many watches share its stream, each for one key of the load. */
    watches: positive.max(10_000).default(240),
    /** How long it reads nothing. */
    pauseMs: positive.default(3000),
  }),
  /** Compacts regularly, and keeps enough revisions to resume watches after a fault. */
  compaction: z.strictObject({
    everyMs: positive.default(2000),
    keepRevisions: z.number().int().min(0).default(500),
  }),
  /** Defragments the members in turn. */
  defrag: z.strictObject({ everyMs: positive.default(8000) }),
};
const off = z.literal(false);
const orOff = { error: 'must be an object, or `false` to switch it off' };

export const loadSchema = z.strictObject({
  /** Clients, spread evenly over the members. Each has one pending operation at a time. */
  clients: positive.max(10_000).default(10),
  /** The weight of each operation. */
  mix: z
    .partialRecord(z.enum(operationKinds), weight)
    .default({ put: 45, get: 20, cas: 10, delete: 4, range: 6, txn: 10, 'serializable-get': 5 }),
  /** Requests per second of all clients together. Slow answers reduce it. */
  ratePerSecond: z.number().min(0.1).max(1_000_000).default(600),
  /** How many different keys the clients use. */
  keys: positive.max(1_000_000).default(24),
  /** Minimum size of every value: its unique part may be longer. */
  valueBytes: positive.max(1_000_000).default(32),
  /** How many keys a `put` writes in one transaction. etcd allows 128 by default. */
  putsPerTxn: positive.max(128).default(1),
  /** How long a client waits for an answer. */
  deadlineMs: positive.max(600_000).default(3000),
  /** Prefix of every key. */
  prefix: z
    .string()
    .regex(/^[\x21-\x7d]+$/, 'must be printable ASCII without spaces and `~`')
    .default('drill/load/'),
  leases: z.union([off, parts.leases], orOff).prefault({}),
  lock: z.union([off, parts.lock], orOff).prefault({}),
  watches: z.union([off, parts.watches], orOff).prefault({}),
  slowWatcher: z.union([off, parts.slowWatcher], orOff).default(false),
  compaction: z.union([off, parts.compaction], orOff).prefault({}),
  defrag: z.union([off, parts.defrag], orOff).prefault({}),
  /** Tests what several users may do, on clusters with authentication. */
  users: z.boolean().default(true),
});

/** A complete load. */
export type LoadSpec = Readonly<z.infer<typeof loadSchema>>;

/** What a drill sets; everything else has a default. */
export type LoadSpecInput = Readonly<z.input<typeof loadSchema>>;

/** Fills in the defaults; throws a `DrillError` that names wrong fields. */
export function loadSpec(input: LoadSpecInput = {}): LoadSpec {
  const parsed = loadSchema.safeParse(input);
  if (!parsed.success)
    throw refused(
      parsed.error.issues
        .flatMap(issuesOfPart)
        .map((issue) => describeIssue(issue, 'load', fieldsOf, input)),
      parsed.error,
    );
  const { mix } = parsed.data;
  if (Object.values(mix).every((value) => value === 0))
    throw refused([`load.mix is ${JSON.stringify(mix)}: every weight is zero`]);
  return parsed.data;
}

/** Whether clients write at all. A `delete` may find no key. */
export const hasWrites = ({ mix }: LoadSpec): boolean =>
  (['put', 'cas', 'txn', 'range-txn'] as const).some((kind) => (mix[kind] ?? 0) > 0);

/** What is wrong within a part, rather than that it is neither valid nor `false`. */
function issuesOfPart(issue: z.core.$ZodIssue): readonly z.core.$ZodIssue[] {
  const within = issue.code === 'invalid_union' ? (issue.errors.at(-1) ?? []) : [];
  if (within.every(({ path }) => path.length === 0)) return [issue];
  return within.map((each) => ({ ...each, path: [...issue.path, ...each.path] }));
}

const refused = (problems: readonly string[], cause?: z.ZodError): DrillError =>
  new DrillError(`Invalid load: ${problems.join('; ')}.`, undefined, cause);

function fieldsOf([name]: readonly PropertyKey[]): readonly string[] {
  switch (name) {
    case undefined:
      return Object.keys(loadSchema.shape);
    case 'leases':
    case 'lock':
    case 'watches':
    case 'slowWatcher':
    case 'compaction':
    case 'defrag':
      return Object.keys(parts[name].shape);
    default:
      return operationKinds;
  }
}

/** Every key of the load, but not the lock that drill holds on a shared cluster. */
export const keysOf = ({ prefix }: Pick<LoadSpec, 'prefix'>) => ({
  key: prefix === ownPrefix ? ownKeys.key : prefix,
  end: `${prefix}~`,
});

const reads: ReadonlySet<string> = new Set(['get', 'range', 'serializable-get', 'past-get']);

/** The most writes per second that a load sends, however fast the cluster is. */
export function mostWrites({ mix, ratePerSecond }: LoadSpec): number {
  let [writes, all] = [0, 0];
  for (const [kind, share] of Object.entries(mix)) {
    // A `cas` takes two requests: a read, then the write.
    all += kind === 'cas' ? 2 * share : share;
    if (!reads.has(kind)) writes += share;
  }
  return Math.round((ratePerSecond * writes) / all);
}
