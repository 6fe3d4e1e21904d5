import type { Period } from '../lib/period.ts';

/** What a condition says. Without data it neither holds nor is broken. */
export interface Reading {
  readonly state: 'holds' | 'broken' | 'no data';
  /** The value, or why there is none. */
  readonly value: string;
  /** When it was broken, if that is over already. */
  readonly over?: Period;
  /** The longest pause of writes, if it was too long. */
  readonly pausedMs?: number;
  /** It holds, but an alert behind it is pending. */
  readonly isPending?: true;
}

export const noData = (value: string): Reading => ({ state: 'no data', value });

/** Why Prometheus may have missed what a condition asks about. */
export interface Blindness {
  readonly code: 'no-answer' | 'restart' | 'no-rule' | 'no-series' | 'gap' | 'target-down';
  readonly text: string;
}

/** Missing samples may also break a condition: they lower a rate, and raise an alert on `absent`. */
export const lacksSamples = (blindness: Blindness | undefined): boolean =>
  blindness?.code === 'restart' || blindness?.code === 'gap';

/** How long a condition lags behind the cluster. */
export interface Lag {
  /** Until scrapes, rules and offsets let it see a change. */
  readonly delayMs: number;
  /** How much longer its ranges hold samples from before the change. */
  readonly rangeMs: number;
}
