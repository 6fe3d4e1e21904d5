import { z } from 'zod';
import { applicationHeader } from '../probes.ts';
import { verdict } from '../verdict.ts';
import { faultTrait } from './fault-traits.ts';

/**
 * The journal has one JSON object per line in `journal.jsonl`, written as things happen, so that a run
 * that dies leaves a readable file. `t` is milliseconds since the start of the run, on the same monotonic
 * clock as the history. The first event is always `run.started`. Raise this version if a reader of the old
 * format would misread the new one.
 */
export const journalSchema = 1;

/** How a run can end. */
const outcome = z.enum(['held', 'violated', 'inconclusive', 'error', 'interrupted', 'unhealed']);

/** In `run.json`, too. */
export const apartFromChecks = outcome
  .optional()
  .describe('The outcome that `reasons` alone would give; absent if it is the same');

const at = { t: z.number() };
const member = z.string();
const fault = { ...at, fault: z.string() };
/** Parameters and specs are plain JSON. */
const json = z.record(z.string(), z.json());

const memberInfo = z.object({
  name: member,
  /** Raft id in hexadecimal, as etcd logs it. */
  id: z.string(),
  version: z.string(),
  image: z.string(),
  clientAddress: z.string(),
  peerAddress: z.string(),
  /** drill cannot read its log. */
  hasNoLog: z.literal(true).optional(),
});

/** Links between members that are cut, as `[from, to]` in the direction of the packets. */
export const cut = z.object({
  links: z.array(z.tuple([member, member])),
  /** Members whose process does not answer: killed, stopped or paused. */
  down: z.array(member).optional(),
  scope: z.enum(['peer', 'client', 'all']),
  /** The leader that a majority saw before the cut, and its term. */
  leader: member.nullable(),
  term: z.number(),
});
export type Cut = z.infer<typeof cut>;

/** What a fault adds to one direction of a link. */
const delay = z.object({ from: member, to: member, delayMs: z.number() });
export type Delay = Readonly<z.infer<typeof delay>>;

/** How a step counts in the measured recovery time. */
const stepRole = z.discriminatedUnion('kind', [
  /** A whole recovery. Its time counts from `sinceMs`, when the outage began. */
  z.object({ kind: z.literal('recovery'), sinceMs: z.number() }),
  /** A part of the recovery that contains it. */
  z.object({ kind: z.literal('phase') }),
  /** drill waits for a steady state. The scenario begins after it. */
  z.object({ kind: z.literal('steady') }),
  /** Any other step that drill adds around the scenario. */
  z.object({ kind: z.literal('added') }),
  /** The scenario only waits for the cluster to recover. */
  z.object({ kind: z.literal('wait') }),
  /** One rate in a search for the capacity. */
  z.object({ kind: z.literal('pace') }),
]);

/** How the run was started. The first event and `run.json` contain all of it. */
export const invocation = z.object({
  command: z.string().describe('The command that reproduces the run, with its seed'),
  seed: z.int(),
  cell: z
    .string()
    .optional()
    .describe('Drill, changed parameters, size and etcd version; the same in every release'),
  machine: z.string().optional().describe('Where the members ran: processor, cores and memory'),
  scenarioSha256: z.string().optional().describe('Of a scenario file, with its imports'),
});

export type Invocation = z.infer<typeof invocation>;

export const journalEvent = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('run.started'),
    ...at,
    schema: z.literal(journalSchema),
    run: z.string(),
    drill: z.string(),
    summary: z.string(),
    startedAt: z.iso.datetime(),
    /** The process that writes the journal. Older journals lack it. */
    pid: z.int().positive().optional(),
    ...invocation.shape,
    parameters: json,
    spec: json,
    versions: z.object({
      drill: z.string(),
      etcd: z.string(),
      /** Where the etcd image came from, e.g. `go:3.7.3`. */
      etcdSource: z.string(),
      engine: z.string(),
      kernel: z.string(),
    }),
    /** The checks of the run, so that `drill check` can repeat them. */
    assertions: z.array(
      z.object({
        name: z.string(),
        options: json,
        /** It is a check of every run, not one that the drill adds. */
        general: z.literal(true).optional(),
        /** The scenario defines it, even if a check of drill has the same name. */
        custom: z.literal(true).optional(),
      }),
    ),
    /** A restore or a replacement on a real cluster: it has no load and no seed. */
    isRepair: z.literal(true).optional(),
    /** Only with `--app`, `--probe` or an application of the scenario. */
    application: applicationHeader.optional(),
    /** Why the drill must fail; absent if this is no control run. */
    control: z.string().optional(),
    /** The checks of which at least one must fail then, and others that may. Older journals lack it. */
    mustFail: z
      .object({ violates: z.array(z.string()), alongside: z.array(z.string()) })
      .optional(),
    /** What readers must know first, e.g. that the drill ignored `--etcd`. */
    notices: z.array(z.string()),
  }),
  z.object({
    type: z.literal('step.started'),
    ...at,
    step: z.string(),
    /** What kind of step it is, for assertions and reports; titles are for people only. */
    id: z.string().optional(),
    /** What it did to the cluster, in past tense, for headlines: `members were defragmented`. */
    effect: z.string().optional(),
    /** Most steps have none. */
    role: stepRole.optional(),
  }),
  z.object({
    type: z.literal('step.ended'),
    ...at,
    step: z.string(),
    id: z.string().optional(),
    outcome: z.enum(['done', 'failed']),
    error: z.string().optional(),
    /** The exit code for `error`. Older journals lack it. */
    exitCode: z.number().int().optional(),
  }),
  z.object({ type: z.literal('cluster.started'), ...at, members: z.array(memberInfo) }),
  /** The first start of each member is recorded too, before `cluster.started`. */
  z.object({
    type: z.literal('member.state'),
    ...at,
    member,
    state: z.enum(['starting', 'running', 'killed', 'paused', 'stopped', 'exited', 'removed']),
    /** A pause began between this time and `t`. */
    sinceMs: z.number().optional(),
    detail: z.string().optional(),
  }),
  /**
   * A change of the membership that etcd acknowledged, with the new role of the member. Members that the
   * cluster started with are voters. `out`: removed from the cluster, even if its pod still exists.
   */
  z.object({
    type: z.literal('membership'),
    ...at,
    member,
    standing: z.enum(['voter', 'learner', 'out']),
    /** Of its etcd. Older journals lack it. */
    version: z.string().optional(),
  }),
  /** How one member sees the cluster; written when it changes. */
  z.object({
    type: z.literal('view'),
    ...at,
    member,
    reachable: z.boolean(),
    leader: member.nullable(),
    term: z.number(),
    /** Absent for voters, and in older journals. */
    learner: z.literal(true).optional(),
  }),
  /** The leader that a majority sees; written when it changes. */
  z.object({ type: z.literal('leader'), ...at, leader: member.nullable(), term: z.number() }),
  /** "became leader at term N" in the log of a member. Every election has one, also the first. */
  z.object({ type: z.literal('elected'), ...at, member, term: z.number() }),
  z.object({
    type: z.literal('fault.injecting'),
    ...fault,
    name: z.string(),
    title: z.string(),
    targets: z.array(member),
    /** The links whose packets it delays, drops or changes. */
    shaped: z.array(z.tuple([member, member])).optional(),
    /** What it did, in past tense, for headlines: `m1 was paused`. Absent in older journals. */
    effect: z.string().optional(),
    /** It is over as soon as it is injected. */
    momentary: z.literal(true).optional(),
    /** It uses CPU or disks of the Docker host, so it may slow down everything there. */
    loadsHost: z.literal(true).optional(),
    /** Older journals lack them, and get them when they are read. */
    traits: z.array(faultTrait).optional(),
    undo: z.enum(['leased', 'repaired', 'irreversible']),
    parameters: json,
    cut: cut.optional(),
    /** What a flapping fault cuts in each cycle. */
    flaps: cut.optional(),
    /** Links with so much packet loss that they may be unusable. */
    lossy: cut.optional(),
    delays: z.array(delay).optional(),
  }),
  z.object({ type: z.literal('fault.injected'), ...fault }),
  z.object({ type: z.literal('fault.proved'), ...fault, evidence: z.array(z.string()) }),
  /** The fault had no effect, or lost it before it was reverted. */
  z.object({ type: z.literal('fault.unproved'), ...fault, reason: z.string() }),
  z.object({
    type: z.literal('fault.healing'),
    ...fault,
    /** When a flapping fault was off. Absent in older journals. */
    pauses: z.array(z.object({ startMs: z.number(), endMs: z.number() })).optional(),
  }),
  z.object({ type: z.literal('fault.healed'), ...fault, evidence: z.array(z.string()) }),
  z.object({
    type: z.literal('fault.heal-failed'),
    ...fault,
    reason: z.string(),
    /** Commands that revert it by hand. */
    commands: z.array(z.string()),
  }),
  /** The scope of an irreversible fault has ended. The damage stays. */
  z.object({ type: z.literal('fault.left'), ...fault }),
  /** The sidecar reverted the fault by itself while drill was still running. */
  z.object({ type: z.literal('fault.lease-expired'), ...fault }),
  /** drill, the Docker host or the way to pods stalled until `t`. Figures measured during a stall are unreliable. */
  z.object({
    type: z.literal('stall'),
    ...at,
    where: z.enum(['drill', 'Docker host', 'Kubernetes']),
    /** Its etcd waited for a processor. */
    member: member.optional(),
    lastedMs: z.number(),
  }),
  z.object({ type: z.literal('metrics'), ...at, member, values: z.record(z.string(), z.number()) }),
  z.object({
    type: z.literal('log'),
    ...at,
    member,
    level: z.enum(['warn', 'error', 'fatal']),
    message: z.string(),
  }),
  z.object({
    type: z.literal('load.started'),
    ...at,
    clients: z.number(),
    /** The most writes that they send together. Older journals lack it. */
    writesPerSecond: z.number().optional(),
    /** The same for all requests. */
    requestsPerSecond: z.number().optional(),
    description: z.string(),
  }),
  z.object({
    type: z.literal('load.ended'),
    ...at,
    /** When clients stopped sending. They waited for answers until `t`. Older journals lack it. */
    sentUntilMs: z.number().optional(),
    counts: z.record(z.string(), z.number()),
  }),
  /** Something kept for the assertions, e.g. a member's final revision and hash. */
  z.object({
    type: z.literal('observation'),
    ...at,
    name: z.string(),
    member: member.optional(),
    data: json,
  }),
  z.object({ type: z.literal('warning'), ...at, message: z.string() }),
  z.object({ type: z.literal('verdict'), ...at, verdict }),
  z.object({
    type: z.literal('run.ended'),
    ...at,
    outcome,
    exitCode: z.number().int(),
    /** Reasons that the verdicts do not contain. */
    reasons: z.array(z.string()),
    apartFromChecks,
    /** The number of operations in the history, which tells it from that of another run. Older journals lack it. */
    operations: z.int().optional(),
  }),
]);
export type JournalEvent = z.infer<typeof journalEvent>;
export type JournalEventOf<T extends JournalEvent['type']> = Extract<JournalEvent, { type: T }>;

/** Plain JSON, as events have it: what is undefined is left out. */
export const asJson = (value: object): z.infer<typeof json> =>
  JSON.parse(JSON.stringify(value)) as z.infer<typeof json>;
