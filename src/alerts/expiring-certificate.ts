import { queryRange } from './prometheus.ts';
import { functionsOf, metricOf, selectorsOf } from './promql.ts';
import type { Rule } from './read-rules.ts';
import { everySeconds } from './setups.ts';
import { withSelectors } from './with-selectors.ts';

const hourSeconds = 3600;

/** Made-up times until the expiry: it is over, it is imminent, and just under each of these hours. */
const secondsLeft = [
  -60,
  0.1,
  ...[1, 2, 12, 48, 7 * 24, 14 * 24, 30 * 24, 60 * 24].map((hours) => hours * hourSeconds - 1),
];

/**
 * The certificates of the test last only minutes, so a limit in the wrong unit fires there, too. This evaluates the rule
 * with other certificates, and returns the seconds until their expiry at which it fires.
 */
export async function firingExpiries(
  prometheus: string,
  expr: string,
  { to }: { readonly to: number },
): Promise<number[]> {
  const firing: number[] = [];
  for (const left of secondsLeft) {
    const asked = withSelectors(expr, ({ selector, range }) => {
      if (!isExpiry(selector)) return undefined;
      const series = `abs(0 * last_over_time(${selector}[7d] @ ${to}) + ${to + left})`;
      return range ? `${series}[${range}:${everySeconds}s]` : series;
    });
    const alerts = await queryRange(prometheus, asked, { from: to, to, step: 1 });
    if (alerts.length > 0) firing.push(left);
  }
  return firing;
}

export const isExpiry = (selector: string): boolean => /cert\w*expir/.test(metricOf(selector));

/** Without the clock, the unit of the metric is unknown. */
export const watchesExpiry = (expr: string): boolean =>
  selectorsOf(expr).some(isExpiry) && functionsOf(expr).some((name) => name.startsWith('time'));

/** Why a rule that fired in the test would warn too late of a real certificate. */
export function lateExpiryIn({ forMs }: Rule, firing?: readonly number[]): string | undefined {
  if (firing === undefined) return undefined;
  const isForExpired = firing.length > 0 && firing.every((left) => left < 0);
  const isInTime = firing.some((left) => left >= hourSeconds - 1 + forMs / 1000);
  return isForExpired || isInTime
    ? undefined
    : 'it is silent an hour before a certificate expires; `time()` counts seconds';
}
