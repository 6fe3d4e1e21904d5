import type { Link } from './member-links.ts';
import type { Pings } from './ping.ts';

/** What a fault does to the packets of a link. */
export interface Shape {
  /** The queueing discipline, as `tc` takes it: `netem delay 50ms`. */
  readonly qdisc: string;
  /** The same for kernels without netem, if a packet queue can do it. */
  readonly queue?: QueuePlan;
  /** How pings show the effect, in words; undefined if they do not. */
  evidence(now: Pings, before: Pings): string | undefined;
}

export interface ShapedLink extends Link, Shape {}

/** Shapes the links of one member. */
export interface Shaper {
  /** For people: `netem` or `packet queue`. */
  readonly by: string;
  readonly inject: string;
  readonly undo: string;
  /** Shaped packets per link. Throws `FaultNotVerified` if any part of the shaper is missing. */
  countPackets(): Promise<ReadonlyMap<ShapedLink, number>>;
  /** Throws if any part is left, and `StateNotRestored` if anything else has changed. */
  verifyGone(): Promise<void>;
}

/** Why a mechanism cannot shape the links of a member. */
export interface NoShaper {
  readonly why: string;
}

/** What a packet queue does to the packets of a link. */
export interface QueuePlan {
  readonly delayMs: number;
  readonly jitterMs: number;
  readonly distribution: 'uniform' | 'normal';
  /** Share of lost packets, from 0 to 1. */
  readonly loss: number;
  /** Mean number of packets lost in a row. */
  readonly burst: number;
}
