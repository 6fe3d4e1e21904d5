/** A function that calls `make` once for each key, and then returns the same value. */
export function remembered<K extends [] | [unknown], V>(make: (...key: K) => V): (...key: K) => V {
  const made = new Map<unknown, V>();
  return (...key) => {
    if (!made.has(key[0])) made.set(key[0], make(...key));
    return made.get(key[0]) as V;
  };
}
