import type { AlertSpan, Setup } from '../facts/alerts.ts';
import type { RuleTest } from './recorded-test.ts';
import { neighbour } from './setups.ts';

/** An alert that is pending so soon after a fault is its effect. */
export const soonMs = 60_000;

/** Between the first sign of a fault and its record in the journal. */
export const recordedWithinMs = 10_000;

/** When the rule was pending or firing for the cluster of the test. */
export const spansIn = ({ activity }: RuleTest, setup: Setup): AlertSpan[] =>
  activity.flatMap((each) => (each.setup === setup ? each.spans.filter(isOwn) : []));

export const firingIn = (one: RuleTest, setup: Setup): AlertSpan[] =>
  spansIn(one, setup).filter(isFiring);

/** When the rule fired for the second cluster, which is healthy. */
export const firingForNeighbour = ({ activity }: RuleTest): AlertSpan[] =>
  activity.flatMap(({ spans }) => spans.filter((span) => isFiring(span) && !isOwn(span)));

/** Whether the alert had not cleared when the run ended. */
export const stillFires = (one: RuleTest): boolean =>
  firingIn(one, 'hosts').some(({ endMs }) => endMs === Infinity);

const isFiring = ({ state }: AlertSpan): boolean => state === 'firing';
const isOwn = ({ labels }: AlertSpan): boolean => labels['cluster'] !== neighbour;
