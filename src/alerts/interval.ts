/** The values that a series may have. Both bounds are NaN if it is NaN. */
export type Interval = readonly [min: number, max: number];

export const anyValue: Interval = [-Infinity, Infinity];

export const isPoint = ([min, max]: Interval): boolean => !(min < max);
export const isZero = ([min, max]: Interval): boolean => min === 0 && max === 0;
const isNan = ([min]: Interval): boolean => Number.isNaN(min);

export const hull = (a: Interval, b: Interval): Interval =>
  isNan(a) === isNan(b) ? [Math.min(a[0], b[0]), Math.max(a[1], b[1])] : anyValue;

/** For a function that has its extremes at the bounds of its arguments. */
export function monotone(
  operation: (a: number, b: number) => number,
  left: Interval,
  right: Interval,
): Interval {
  const corners = left.flatMap((a) => right.map((b) => operation(a, b)));
  const numbers = corners.filter((each) => !Number.isNaN(each));
  return numbers.length === 0 ? [NaN, NaN] : [Math.min(...numbers), Math.max(...numbers)];
}

/** An operator is named as in the grammar of PromQL. */
export function calculated(operator: string, left: Interval, right: Interval): Interval {
  if (operator === 'Mul' && (isZero(left) ? !isPoint(right) : isZero(right) && !isPoint(left)))
    return [0, 0];
  if (operator === 'Add') return monotone((a, b) => a + b, left, right);
  if (operator === 'Sub') return monotone((a, b) => a - b, left, right);
  if (operator === 'Mul') return monotone((a, b) => a * b, left, right);
  if (operator === 'Div' && !(right[0] <= 0 && right[1] >= 0))
    return monotone((a, b) => a / b, left, right);
  if (operator === 'Pow' && left[0] >= 0 && right[0] > 0 && right[1] < Infinity)
    return monotone(Math.pow, left, right);
  return anyValue;
}

/** The result of a comparison; undefined if it depends on the values. */
export function compared(operator: string, left: Interval, right: Interval): boolean | undefined {
  if (isNan(left) || isNan(right)) return operator === 'Neq';
  const outcomes = [
    ...(left[0] < right[1] ? [['Lss', 'Lte', 'Neq']] : []),
    ...(left[1] > right[0] ? [['Gtr', 'Gte', 'Neq']] : []),
    ...(left[0] <= right[1] && left[1] >= right[0] ? [['Eql', 'Lte', 'Gte']] : []),
  ].map((holding) => holding.includes(operator));
  return new Set(outcomes).size === 1 ? outcomes[0] : undefined;
}
