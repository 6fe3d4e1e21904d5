import { numberOf } from '../alerts/prometheus.ts';

/** How Prometheus writes numbers: `0.01`, `1e-3`, `+Inf`. */
const number = String.raw`[+-]?(?:(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?|Inf)`;

/** A comparison such as `>= 1`, in two groups. */
export const comparison = new RegExp(`^(>=|<=|>|<|==|!=) ?(${number})$`);

export function satisfies(value: number, is: string): boolean {
  const [, relation, limit = ''] = comparison.exec(is) ?? [];
  const bound = numberOf(limit);
  switch (relation) {
    case '>=':
      return value >= bound;
    case '<=':
      return value <= bound;
    case '>':
      return value > bound;
    case '<':
      return value < bound;
    case '!=':
      return value !== bound;
    default:
      return value === bound;
  }
}
