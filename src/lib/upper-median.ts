/** A value that occurs: of two middle ones, the higher. Missing values do not count. */
export function upperMedian(values: readonly (number | undefined)[]): number | undefined {
  const sorted = values.filter((each) => each !== undefined).toSorted((a, b) => a - b);
  return sorted[Math.floor(sorted.length / 2)];
}
