/** The value of a flag that is given several times. etcd uses the last one, but merges feature gates. */
export const valueOfRepeated = (name: string, values: readonly string[]): string | undefined =>
  name === 'feature-gates' && values.length > 0 ? values.join(',') : values.at(-1);
