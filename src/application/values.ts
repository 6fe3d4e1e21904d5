let last = 0;

/** A value for `DRILL_VALUE` or a watched key. Values grow, also from run to run, and have 16 digits. */
export function nextValue(): number {
  last = Math.max(last + 1, Date.now() * 1000);
  return last;
}

/** What may be such values in the output of a probe. */
export const valuesIn = (output: string): number[] =>
  Array.from(output.matchAll(/(?<!\d)\d{16}(?!\d)/g), ([digits]) => Number(digits));
