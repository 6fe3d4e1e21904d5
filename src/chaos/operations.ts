import semverGt from 'semver/functions/gt.js';
import type { Member } from '../cluster/member.ts';
import type { EtcdImage } from '../docker/engine.ts';
import { snapshot } from '../etcd/snapshot.ts';
import type { Stage } from '../run/stage.ts';
import { addLearner } from '../steps/add-learner.ts';
import { catchUpBySnapshot } from '../steps/catch-up-by-snapshot.ts';
import { transferLeadership } from '../steps/transfer-leadership.ts';
import type { ParameterTable, ParameterValues } from '../lib/parameters.ts';
import { burstParameters, sendBurst } from './burst.ts';
import { watchSlowlyOn } from './slow-watch.ts';

/** What an action takes, so that actions at the same time do not defeat each other. */
export interface Use {
  /** The cluster has one member less for its quorum meanwhile. */
  readonly takesMember?: true;
  /** Its member has no etcd process that answers. */
  readonly stopsProcess?: true;
  /** It ends, or cannot be reverted, if the process of its member ends. */
  readonly needsProcess?: true;
  /** Only one action of these at a time. */
  readonly alone?: 'cut' | 'shape' | 'membership' | 'burst' | 'slow-watch';
  /** Settings to choose from, besides the defaults. */
  readonly settings?: readonly Readonly<Record<string, string>>[];
  /** Text of the lines that etcd logs in the middle of it. */
  readonly logs?: readonly [string, ...string[]];
  readonly needs?: 'disks' | 'newer-version';
  /** It has no duration. */
  readonly isMomentary?: true;
  /** Members that it makes sense on; default: any. */
  readonly on?: 'follower' | 'none';
}

export interface Operation extends Use {
  /** For people: `Defragment m2`. */
  title(member: Member): string;
  /** What it did to the cluster, for headlines. */
  readonly effect: string;
  readonly parameters?: ParameterTable;
  /** It takes effect only when it calls `begins`, so that the next action does not meet its preparations instead. */
  readonly prepares?: true;
  /** Resolves with a reason if it had no effect. `begins` returns the time at which the action ends. */
  perform(
    stage: Stage,
    member: Member,
    parameters: Readonly<Record<string, string | number | boolean>>,
    begins: () => number,
  ): Promise<string | void>;
}

const table = {
  transfer: {
    title: ({ name }) => `Transfer leadership to ${name}`,
    effect: 'leadership was transferred',
    on: 'follower',
    isMomentary: true,
    async perform({ cluster }, member) {
      const { asked } = await transferLeadership(cluster, member);
      return asked > 0 ? undefined : `${member.name} was the leader already`;
    },
  },
  restart: {
    title: ({ name }) => `Restart ${name}`,
    effect: 'members were restarted',
    isMomentary: true,
    takesMember: true,
    stopsProcess: true,
    async perform(_, member) {
      await member.stop();
      await member.start();
    },
  },
  defragment: {
    title: ({ name }) => `Defragment ${name}`,
    effect: 'members were defragmented',
    logs: ['defragmenting'],
    perform: (_, member) => member.admin.defragment(answersWithinMs),
  },
  compact: {
    title: ({ name }) => `Compact to the newest revision, and watch from there on ${name}`,
    effect: 'the keyspace was compacted',
    logs: ['compact tree index', 'finished scheduled compaction'],
    async perform(stage, member) {
      const etcd = stage.client(member);
      const { revision } = await etcd.must({ kind: 'range', key: 'drill/compact' });
      const outcome = await etcd.perform({ kind: 'compact', revision });
      using _ = stage.watch(member, { key: '\0', end: '\0', startRevision: revision });
      await stage.load.run(watchedFor);
      return outcome.status === 'ok' ? undefined : outcome.error.message;
    },
  },
  snapshot: {
    title: ({ name }) => `Download a snapshot from ${name}`,
    effect: 'snapshots were downloaded',
    logs: ['sending database snapshot to client'],
    async perform(_, { client }) {
      for await (const _part of snapshot(client, { idleMs: answersWithinMs }));
    },
  },
  'slow-watch': {
    title: ({ name }) => `Stop reading watches on ${name}`,
    effect: 'watches fell behind',
    alone: 'slow-watch',
    prepares: true,
    perform: (stage, member, _, begins) => watchSlowlyOn(stage, member, begins),
  },
  burst: {
    title: ({ name }) => `Send many writes to ${name}`,
    effect: 'bursts of writes were sent',
    alone: 'burst',
    parameters: burstParameters,
    settings: [{ requests: 'range-txn', keys: '3000' }, { bytes: '10000' }],
    prepares: true,
    perform: (stage, member, parameters, begins) =>
      sendBurst(stage, member, parameters as ParameterValues<typeof burstParameters>, begins),
  },
  'fall-behind': {
    title: ({ name }) => `Let ${name} fall behind until it needs a snapshot`,
    effect: 'members fell behind',
    logs: ['receiving database snapshot', 'applying snapshot'],
    on: 'follower',
    isMomentary: true,
    takesMember: true,
    alone: 'cut',
    prepares: true,
    async perform(stage, member, _, begins) {
      let reason: string | undefined;
      const trigger = (hadEffect: boolean, evidence: string): void => {
        if (!hadEffect) reason = evidence;
      };
      await catchUpBySnapshot({ ...stage, trigger }, member, begins);
      return reason;
    },
  },
  'add-member': {
    title: () => 'Add a member',
    effect: 'members were added',
    on: 'none',
    isMomentary: true,
    alone: 'membership',
    // After upgrades, the etcd with which the cluster began may be too old to join.
    perform: async (stage) =>
      void (await addLearner(stage, async () => undefined, newestOf(stage.cluster.voters()))),
  },
  'remove-member': {
    title: ({ name }) => `Remove ${name}`,
    effect: 'members were removed',
    isMomentary: true,
    takesMember: true,
    stopsProcess: true,
    alone: 'membership',
    async perform({ cluster }, member) {
      if (cluster.voters().length <= smallest) return `the cluster has only ${smallest} members`;
      await cluster.remove(member);
      return undefined;
    },
  },
  upgrade: {
    title: ({ name }) => `Upgrade ${name}`,
    effect: 'members were upgraded',
    needs: 'newer-version',
    isMomentary: true,
    takesMember: true,
    stopsProcess: true,
    async perform({ cluster }, member) {
      const newest = newestOf(cluster.members);
      const { version } = member.image;
      if (!semverGt(newest.version, version)) return 'no member runs a newer etcd';
      await member.restart({ image: newest });
      return undefined;
    },
  },
} as const satisfies Record<string, Operation>;

export type OperationName = keyof typeof table;

/** What administrators do to a cluster that works. */
export const operations: Readonly<Record<OperationName, Operation>> = table;

export const newestOf = (members: readonly Member[]): EtcdImage =>
  members
    .map(({ image }) => image)
    .reduce((one, other) => (semverGt(other.version, one.version) ? other : one));

/** Long enough for the first events. */
const watchedFor = '300ms';
const answersWithinMs = 10_000;
/** Fewer members tolerate no failure. */
const smallest = 3;
