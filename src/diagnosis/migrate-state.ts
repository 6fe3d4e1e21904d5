import { z } from 'zod';
import { because, seenOr } from './seen.ts';
import { type Certificate, type ClusterState, clusterState, type Probe } from './state.ts';
import { certificate } from './state/certificate.ts';
import { data, gauges, links, machine, memberState, status } from './state/member.ts';
import { activity } from './state/watch.ts';

const { notSaved } = because;
const texts = z.array(z.string()).readonly();
const spans = z.array(z.tuple([z.number(), z.number()])).readonly();
const { shape } = clusterState;

const flatMember = z
  .object({
    ...status.shape,
    ...gauges.shape,
    ...machine.shape,
    ...links.shape,
    ...data.shape,
    ...memberState.pick({ id: true, endpoint: true, isForgotten: true, isReached: true }).shape,
    ...memberState.pick({ otherCluster: true, refusedAt: true }).shape,
    listedId: z.string(),
    unhealthy: z.string(),
    commandLine: texts,
    initialCluster: z.string(),
    isForced: z.boolean(),
    hasUnreadMachine: z.boolean(),
    peers: texts,
    connected: texts,
    notHashed: z.string(),
    activity: activity.partial(),
    hasRestarted: z.boolean(),
    isLost: z.boolean(),
    starts: z.number(),
    silentMs: z.number(),
    hungMs: z.number(),
    blindMs: z.number(),
    leaderlessMs: z.number(),
    allLeaderlessMs: z.number(),
    downMs: spans,
    refusedMs: spans,
    absentMs: spans,
  })
  .partial()
  .extend(status.pick({ version: true, dbSizeBytes: true }).shape)
  .extend(
    memberState.pick({ name: true, isLearner: true, wasLearner: true, snapshotIndex: true }).shape,
  );

const flatCertificate = certificate.omit({ role: true }).extend({
  whose: z.string(),
  isCopy: z.boolean().optional(),
  hasCriticalHint: z.boolean().optional(),
  hasRepeatedPolicy: z.boolean().optional(),
  hasNegativeSerialInFile: z.boolean().optional(),
  unusedEndsAt: z.string().optional(),
});

/** Format 1, which has no `format`: everything side by side, and absent if it was not read. */
export const flatState = clusterState
  .omit({
    format: true,
    watch: true,
    newestWrites: true,
    backups: true,
    repairs: true,
    namesMachines: true,
  })
  .extend({
    certificates: z.array(flatCertificate).readonly(),
    prefixes: z
      .array(z.object({ prefix: z.string(), keys: z.number(), bytes: z.number() }))
      .readonly(),
    compactTo: z.union([z.number(), z.literal('none')]),
    rewrittenAt: z.number(),
    compactedUpTo: z.number(),
    backupAt: z.string().nullable(),
    backupFinds: z.looseObject({ takenAt: z.string() }),
    backupFolder: z.string(),
    isBackupUnread: z.boolean(),
  })
  .partial()
  .extend({
    clusterVersion: shape.clusterVersion,
    oldEntriesUpTo: shape.oldEntriesUpTo,
    revision: shape.revision,
    alarms: shape.alarms,
    members: z.array(flatMember).readonly(),
  });

export type FlatState = z.infer<typeof flatState>;
export type FlatMember = z.infer<typeof flatMember>;

/** A state of format 1 in today's format. What it lacks is unseen. */
export function migrateState(old: FlatState): ClusterState {
  const { members, compactTo, rewrittenAt, compactedUpTo, backupAt } = old;
  const listed =
    old.listed ??
    members.map(({ name, id = name, isLearner, endpoint = '' }) => ({
      id,
      name,
      isLearner,
      peerUrls: [],
      clientUrls: [endpoint],
    }));
  const wasWatched = members.some((each) => each.activity ?? each.silentMs ?? each.hasRestarted);
  const blindMs = Math.max(0, ...members.map((each) => each.blindMs ?? 0));
  const backups = {
    folder: old.backupFolder,
    newestAt: backupAt ?? undefined,
    isUnread: old.isBackupUnread,
    finds: old.backupFinds,
  };
  // The schemas drop the fields that have moved.
  return clusterState.parse({
    takenAt: '',
    clusterId: '',
    strangers: [],
    unlisted: [],
    ...withoutUndefined(old),
    format: 2,
    listed,
    members: members.map((member) => {
      const id = member.id ?? member.listedId ?? idOf(member, listed);
      return migrateMember({ ...member, differsFrom: differencesOf(member, members) }, id);
    }),
    namesMachines: members.some((each) => each.settings ?? each.hasUnreadMachine),
    watch: wasWatched ? { value: { blindMs } } : { unseen: because.noWatch },
    certificates: seenOr(old.certificates?.flatMap(migrateCertificate), notSaved),
    prefixes: seenOr(old.prefixes, notSaved),
    newestWrites: seenOr(
      compactTo === undefined ? undefined : { compactTo, rewrittenAt, compactedUpTo },
      notSaved,
    ),
    backups: seenOr(backupAt === undefined ? undefined : backups, notSaved),
  });
}

const withoutUndefined = (fields: object): object =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));

/** Members may share a name in the list, and removing the wrong one can cost the quorum. */
function idOf({ name }: FlatMember, listed: ClusterState['listed']): string {
  const [only, another] = listed.filter((each) => each.name === name);
  return only && !another ? only.id : name;
}

/** During the alarm CORRUPT, hashes were saved but not compared. */
function differencesOf(member: FlatMember, all: readonly FlatMember[]) {
  const { hash, version, differsFrom } = member;
  if (hash === undefined) return differsFrom;
  const others = all.filter((each) => each.version === version && (each.hash ?? hash) !== hash);
  return [...new Set([...(differsFrom ?? []), ...others.flatMap(({ id }) => id ?? [])])];
}

function migrateMember(old: FlatMember, id: string) {
  const { settings, reaches, peers, connected = [], flags, hasRestarted } = old;
  const hasGauges = Object.keys(gauges.shape).some((key) => key in withoutUndefined(old));
  const unwatched = hasRestarted ? because.restarted : because.noMetrics;
  return {
    ...old,
    id,
    endpoint: old.endpoint ?? '',
    status: statusOf(old),
    metrics: seenOr(hasGauges ? old : undefined, because.noMetrics),
    commandLine: seenOr(commandLineOf(old), notSaved),
    machine: seenOr(
      (settings ?? flags) && { ...old, settings: settings ?? {}, flags: flags ?? [] },
      old.hasUnreadMachine ? because.unreadMachine : because.noMachines,
    ),
    links: seenOr(reaches && old, because.noMetrics),
    traffic: seenOr(
      peers?.length || reaches ? { hears: peers ?? [], connected } : undefined,
      notSaved,
    ),
    data: seenOr(dataOf(old), notSaved),
    probes: { value: probesOf(old) },
    restarted: seenOr(hasRestarted, because.noMetrics),
    activity: seenOr(old.activity && { ...idle, ...withoutUndefined(old.activity) }, unwatched),
    watchGrowth: { unseen: notSaved },
  };
}

function statusOf(old: FlatMember) {
  const { version, unhealthy, isLeader = false, raftIndex = 0 } = old;
  if (version === '' || (old.id === undefined && old.listedId !== undefined))
    return { unseen: unhealthy ?? because.noAnswer };
  const hasLeader = unhealthy !== 'no leader';
  return {
    value: { ...old, isLeader, raftIndex, hasLeader, error: hasLeader ? unhealthy : undefined },
  };
}

function commandLineOf({ commandLine, initialCluster, isForced }: FlatMember) {
  const valued = [
    ...(initialCluster === undefined ? [] : [`--initial-cluster=${initialCluster}`]),
    ...(isForced ? ['--force-new-cluster=true'] : []),
  ];
  return commandLine || valued.length > 0 ? [...(commandLine ?? []), ...valued] : undefined;
}

function dataOf(old: FlatMember) {
  const { revision = 0, differsFrom, notHashed: error } = old;
  const notHashed = error && {
    error,
    isTransient: /has been compacted|still removing/.test(error),
  };
  return differsFrom && { ...old, revision, notHashed };
}

/** The first releases measured less. */
const idle = {
  ...Object.fromEntries(
    Object.entries(activity.shape).flatMap(([key, type]) =>
      type instanceof z.ZodNumber ? [[key, 0]] : [],
    ),
  ),
  commits: { count: 0, p50Ms: 0, p99Ms: 0 },
  hasCompacted: false,
};

/** One probe for each outage that was saved, with an answer after it. Sums without times follow the last one. */
function probesOf(old: FlatMember): Probe[] {
  const { refusedMs = [], downMs = [], absentMs = downMs, hasRestarted } = old;
  if (old.version === '') return old.isLost ? [answerAt(0)] : [];
  const timed = absentMs.map(([atMs, toMs]): Probe => {
    const wasRefused = refusedMs.some(([fromMs]) => fromMs === atMs);
    return { atMs, ms: toMs - atMs, outcome: wasRefused ? 'refused' : 'silent' };
  });
  const probes = timed.flatMap((probe) => [probe, answerAt(probe.atMs + probe.ms)]);
  const append = (outcome: Probe['outcome'], ms: number): void => {
    const atMs = probes.at(-1)?.atMs ?? 0;
    probes.push({ atMs, ms: 0, outcome }, { atMs: atMs + ms, ms: 0, outcome }, answerAt(atMs + ms));
  };
  const untimedMs = timed.length === 0 ? old.silentMs : 0;
  const hungMs = (hasRestarted ? old.hungMs : untimedMs) ?? 0;
  if (hungMs > 0) append('hung', hungMs);
  for (let start = refusedMs.length; start < Math.min(old.starts ?? 0, 100); start += 1)
    append('refused', 0);
  for (const ms of gapsWithoutLeader(old)) append('leaderless', ms);
  return probes;
}

/** Only the longest one and their sum were saved. */
function gapsWithoutLeader({
  leaderlessMs = 0,
  allLeaderlessMs = leaderlessMs,
}: FlatMember): number[] {
  if (leaderlessMs <= 0) return [];
  const length = Math.min(Math.ceil(allLeaderlessMs / leaderlessMs), 1000);
  return Array.from({ length }, (_, nth) =>
    Math.min(leaderlessMs, allLeaderlessMs - nth * leaderlessMs),
  );
}

const answerAt = (atMs: number): Probe => ({ atMs, ms: 0, outcome: 'answered' });

/** Format 1 tells certificates apart by their names. */
const roles: readonly [RegExp, Certificate['role']][] = [
  [/^the client certificate$/, 'client'],
  [/^the client certificate's/, 'client-issuer'],
  [/^the certificate of the authority$/, 'authority'],
  [/^the certificate of an? \w+ authority$/, 'intermediate'],
  [/^the peer certificate of (.*)/, 'peer'],
  [/^the certificate of (.*)/, 'server'],
];

function migrateCertificate(
  old: z.infer<typeof flatCertificate>,
  _: number,
  all: readonly z.infer<typeof flatCertificate>[],
): Certificate[] {
  const { whose, unusedEndsAt, hasNegativeSerialInFile } = old;
  const [pattern, role = 'intermediate'] = roles.find(([each]) => each.test(whose)) ?? [];
  // Only a doubt about the authority was saved, except for peers.
  const hasAuthority = all.some((each) => each.whose === 'the certificate of the authority');
  const isRare = old.hasCriticalHint === true || old.hasRepeatedPolicy === true;
  const migrated = {
    ...old,
    role: old.isCopy ? 'copy' : role,
    member: pattern?.exec(whose)?.[1],
    isSigned: old.isSigned ?? (role !== 'peer' || hasAuthority || undefined),
    rareFeature: isRare ? 'an extension that newer releases of Go refuse' : undefined,
  } as const;
  if (unusedEndsAt === undefined && !hasNegativeSerialInFile) return [migrated];
  return [
    migrated,
    { role: 'spare-authority', endsAt: unusedEndsAt, hasNegativeSerial: hasNegativeSerialInFile },
  ];
}
