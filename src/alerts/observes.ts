import { evaluate } from './evaluate.ts';
import { anyValue, isPoint } from './interval.ts';

/**
 * Whether any series can change the value of a query, or make a rule fire, if only some of its selectors may have series.
 * A rule may also fire by the clock.
 */
export function observes(
  expr: string,
  mayHaveSeries: (selector: string) => boolean,
  isRule = false,
): boolean {
  const result = evaluate(expr, (text, isClock) =>
    (isClock ? isRule : mayHaveSeries(text)) ? anyValue : undefined,
  );
  return result?.readsSeries === true && (isRule || !isPoint(result.values));
}
