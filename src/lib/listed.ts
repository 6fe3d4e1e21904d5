const format = new Intl.ListFormat('en-GB');

/** `m1`, `m1 and m2`, `m1, m2 and m3`. */
export const listed = (names: readonly string[]): string => format.format(names);

/** The names of members, each once: `m1, m2 and m3`. */
export const nameList = (named: readonly { readonly name: string }[]): string =>
  listed([...new Set(named.map(({ name }) => name))]);
