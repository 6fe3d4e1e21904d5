import type { Cut, Delay } from '../record/journal/events.ts';
import type { FaultTrait } from '../record/journal/fault-traits.ts';
import type { Need } from './external/limits.ts';
import type { Session } from './session.ts';

/**
 * How a fault is reverted if drill dies. `leased`: automatically within 10 s. `repaired`: by the run's
 * teardown, `drill clean` or `drill fault heal`. `irreversible`: never.
 */
export type Undo = 'leased' | 'repaired' | 'irreversible';

/** A fault as data; nothing happens before `prepare`. */
export type Fault = HealableFault | Damage;

export interface HealableFault extends FaultData {
  readonly undo: 'leased' | 'repaired';
  /**
   * Reads the state to return to, and throws if the fault cannot be injected. Changes nothing. `id` is
   * unique in the run, and short enough for the name of a firewall chain.
   */
  prepare(id: string): Promise<PreparedFault>;
}

/** A fault that cannot be reverted, such as a flipped bit. */
export interface Damage extends FaultData {
  readonly undo: 'irreversible';
  prepare(id: string): Promise<PreparedDamage>;
}

/** What a fault takes away from Raft. */
export interface FaultReach {
  /** Severed links, if the fault is a cut for Raft. */
  readonly links?: Cut['links'];
  readonly scope?: Cut['scope'];
  /** Members whose process does not answer while the fault is active. */
  readonly down?: readonly string[];
  /** Slow links, which are as good as severed once a round trip takes an election timeout. */
  readonly delays?: readonly Delay[];
}

interface FaultData extends FaultReach {
  /** Its name on the command line. */
  readonly name: string;
  /** For people, starting with a verb: `Stop m1`. */
  readonly title: string;
  /** What it does to the cluster, in past tense, for headlines: `m1 was paused`. */
  readonly effect?: string;
  /** What it needs on a cluster that drill did not start; absent if it does not work there. */
  readonly external?: readonly Need[] | undefined;
  /** What checks must know about it, for example that it may end etcd. */
  readonly traits?: readonly FaultTrait[] | undefined;
  /** It is over as soon as it is injected. */
  readonly momentary?: true;
  /** It uses CPU or disks of the Docker host, so stalls of the host are no excuse for etcd. */
  readonly loadsHost?: true;
  readonly targets: readonly FaultTarget[];
  /** The links whose packets it delays, drops or changes. */
  readonly shaped?: Cut['links'] | undefined;
  /** A fault of one's own may act on no member, for example on an application. */
  readonly needsTarget?: true;
  /** Its settings, for the journal and the report. */
  readonly parameters: Readonly<Record<string, string | number | boolean>>;
  /** What it takes away only at times, so that checks cannot expect a reaction. */
  readonly atTimes?: FaultReach;
  /** It takes that away for certain, in each of its cycles. */
  readonly flaps?: true;
}

/** The phases of a fault that cannot be reverted, in the order in which they run. */
export interface PreparedDamage {
  inject(): Promise<unknown>;
  /** Returns evidence that the fault is active; throws `FaultNotVerified` if there is none. */
  verify(): Promise<string[]>;
  readonly commands: FaultCommands;
}

export interface PreparedFault extends PreparedDamage {
  /** Per target, the idempotent shell script that reverts the fault automatically if drill dies. */
  readonly undoScripts: ReadonlyMap<FaultTarget, string>;
  /**
   * Throws `FaultNotVerified` if the fault is no longer active. Runs once a second, so it must be cheap;
   * the `last` check, right before the heal, may take longer.
   */
  verifyActive(check?: 'cheap' | 'last'): Promise<unknown>;
  /** If it comes and goes: when it has been off so far, by `performance.now()`. */
  pauses?(): readonly (readonly [fromMs: number, toMs: number])[];
  heal(): Promise<unknown>;
  /**
   * Returns evidence that everything is as before. Throws `StateNotRestored` if the fault is gone but
   * something else has changed, and any other error if the fault is still active.
   */
  verifyHealed(): Promise<string[]>;
}

/** The exact commands, as a person would type them on the Docker host. */
export interface FaultCommands {
  readonly inject: readonly string[];
  readonly heal: readonly string[];
}

export interface FaultTarget {
  /** Such as `m1`. */
  readonly name: string;
  /** Its IP address in the network of the cluster. */
  readonly address: string;
  /** Of a member. */
  readonly state?: string;
  /** The scenario may remove its containers. */
  readonly isRemovable?: true;
  /** `host:port` of the member's client port as seen from this machine. */
  readonly clientAddress?: string;
  /** Whether that port expects TLS. */
  readonly hasTls?: boolean;
  /** Where etcd listens for clients in its own network. Default: port 2379. */
  readonly clientListeners?: readonly Listener[];
  /** The container that `session` is a shell in, for commands by hand. */
  readonly container: string;
  /** The host instead, if it was reached through SSH. */
  readonly host?: string;
  /** In a pod instead: the command that runs a program in that container. */
  readonly exec?: string;
  /** drill has no shell that sees its process. */
  readonly hasNoShell?: true;
  /** Default: `etcd`. */
  readonly processName?: string;
  /** Runs commands, and the undo scripts if drill dies. */
  readonly session: Session;
  /** Whether it runs at all; its shell may end with it. Default: yes. */
  isUp?(): Promise<boolean>;
}

/** There is no evidence that the fault is active, so the run is inconclusive. */
export class FaultNotVerified extends Error {
  override readonly name = 'FaultNotVerified';
}

/** The fault is reverted, but something else is not as it was before. */
export class StateNotRestored extends Error {
  override readonly name = 'StateNotRestored';
}

/** A port on one address, or on all. On another address, the same port may belong to another etcd. */
export interface Listener {
  readonly ip?: string;
  readonly port: number;
}
