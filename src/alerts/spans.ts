import type { AlertSpan, Setup } from '../facts/alerts.ts';
import type { RuleTest } from './judge-rule.ts';
import { neighbour } from './setups.ts';

export interface During {
  readonly startMs: number;
  readonly endMs: number;
}

/** An alert that is pending so soon after a fault is its effect. */
export const soonMs = 60_000;

export const isFiring = ({ state }: AlertSpan): boolean => state === 'firing';

export const firingIn = ({ activity }: RuleTest, setup: Setup): AlertSpan[] =>
  activity
    .flatMap((each) => (each.setup === setup ? each.spans.filter(isOwn) : []))
    .filter(isFiring);

/** Whether the alert had not cleared when the run ended. */
export const stillFires = (one: RuleTest): boolean =>
  firingIn(one, 'hosts').some(({ endMs }) => endMs === Infinity);

/** The neighbour is healthy, so its alerts have nothing to do with the fault. */
export const isOwn = ({ labels }: AlertSpan): boolean => labels['cluster'] !== neighbour;

export const wasActive = (
  { activity }: RuleTest,
  setup: Setup,
  wrong: During,
  slackMs = soonMs,
): boolean =>
  activity
    .flatMap((each) => (each.setup === setup ? each.spans.filter(isOwn) : []))
    .some(({ startMs, endMs }) => startMs < wrong.endMs + slackMs && endMs > wrong.startMs);
