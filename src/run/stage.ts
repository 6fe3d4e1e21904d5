import type { JsonObject } from '../assertions/assertion.ts';
import type { Client } from '../cluster/client.ts';
import type { Cluster } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';
import type { Duration } from '../lib/duration.ts';
import type { EtcdImage } from '../docker/engine.ts';
import type { EpochStart } from '../record/history/epoch.ts';
import type { WatchRequest } from '../record/history/operation.ts';
import type { KeptLeases } from '../load/keep-leases.ts';
import type { LoadCounts } from '../load/load.ts';
import type { RecordedClient } from '../load/recorded-client.ts';
import type { EpochPlan } from './begin-epoch.ts';
import type { Newest } from './clients.ts';
import type { Phase } from '../lib/phase.ts';
import type { Random } from '../lib/random.ts';

/** A step's title, with what assertions and reports need to know of the step. */
export type StepName = string | StepLabel;

export interface StepLabel {
  readonly title: string;
  /** Kind of step, by which assertions find it. */
  readonly id?: string;
  /** What it did to the cluster, in past tense, for the headline: `members were defragmented`. */
  readonly effect?: string;
}

/** What a drill's timeline works with. */
export interface Stage {
  /** The cluster under test. */
  readonly cluster: Cluster;
  /** The clients that use the cluster during the whole drill. */
  readonly load: {
    /** Waits while the clients keep working. */
    run(howLong: Duration): Promise<void>;
    /** Operations so far. */
    counts(): LoadCounts;
    /** The newest revision that clients have seen, with its epoch. Undefined while an epoch begins. */
    newest(): Newest | undefined;
    /** Runs `body` while the clients send nothing new. */
    whileIdle<T>(body: () => Promise<T>): Promise<T>;
  };
  /** The containers that drill has started from the Compose file of the application. */
  readonly application: {
    /** All of them, sorted by name. */
    readonly clients: readonly Client[];
    /**
     * The container of this name or service, or the one in which the probe of this name succeeds. Default: the holder of
     * a probe with `atMostOne`, or else the first container that is probed.
     */
    client(name?: string): Client;
  };
  /** Names what happens now; the name stands in every output, with its time. */
  step<T>(name: StepName, body: () => Promise<T>): Promise<T>;
  /** The image of a version listed in the drill's `images`, for `Member.restart`. */
  image(version: string): EtcdImage;
  /**
   * A step that restores full service, measured in phases. Its duration (RTO) starts at `sinceMs`, when
   * the loss began; see `fullServiceWithin`.
   */
  recovery<T>(name: StepName, sinceMs: number, body: (phase: Phase) => Promise<T>): Promise<T>;
  /** Until disposed, sends `members` what isolated members must refuse and what they must answer. */
  probe(members: readonly Member[]): AsyncDisposable;
  /** Single operations at one member, each recorded. */
  client(member: Member): RecordedClient;
  /**
   * Opens a recorded watch on one member, until disposed or the end of the run. With `isSlow`, its buffers are so small
   * that etcd has to wait during a `pause`.
   */
  watch(member: Member, request: WatchRequest, options?: { readonly isSlow?: boolean }): StageWatch;
  /** Grants leases with one key each, and keeps them alive through `through` until disposed. */
  leases(
    through: readonly Member[],
    options: { readonly count: number; readonly ttl: Duration },
  ): Promise<KeptLeases>;
  /**
   * Replaces the cluster: `start` brings up the new one, from a snapshot or one surviving member. Call it
   * when the old members have stopped and before the new ones serve. It pauses the load until the new
   * cluster's initial state is recorded; without `restoredRevision`, writes of the scenario fail as `never-sent` until then.
   * What may be lost is set with `durable({ allowedLoss })`.
   */
  beginEpoch(plan: EpochPlan, start: () => Promise<void>): Promise<EpochStart>;
  /** Records whether the drill reached its target situation, and the evidence; see `triggered()`. */
  trigger(proved: boolean, evidence: string): void;
  /** Records a fact for the assertions and the report. */
  observe(name: string, data: JsonObject, member?: Member): void;
  /** The election timeout of the members. */
  readonly electionMs: number;
  /** The folder of the run. Files that the drill saves there are kept. */
  readonly folder: string;
  /** Milliseconds since the start of the run, as in everything recorded. */
  nowMs(): number;
  /** Random choices that the seed repeats. */
  readonly random: Random;
}

/** A recorded watch. A wait that times out makes the run inconclusive. */
export interface StageWatch extends Disposable {
  /** The highest revision it received; 0 before the first event. */
  seenRevision(): number;
  /** Opens another watch on the same stream. */
  add(request: WatchRequest): void;
  /** Requests a progress notification (etcd 3.4 and later). */
  progress(): void;
  /** Stops reading until `resume`. */
  pause(): void;
  /** Reads again. */
  resume(): void;
  /** Waits until etcd confirms the watch. */
  created(within?: Duration): Promise<void>;
  /** Waits for an event of `revision` or later. */
  reaches(revision: number, within: Duration): Promise<void>;
  /** Why the watch ended; undefined while it is open. */
  endedBy(): string | undefined;
}
