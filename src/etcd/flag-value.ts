/** Flags whose value may be any text, so they take even a flag that follows an empty variable. */
const takesText =
  /^--?(?:name|cors|host-whitelist|[a-z-]+-(?:token|file|dir|name|cn|hostname|user|password))$/;

/** The value of a flag on a command line of etcd. If it is repeated, etcd uses the last one, but merges feature gates. */
export function flagValue(words: readonly string[], name: string): string | undefined {
  const isValue = (at: number): boolean => takesText.test(words[at - 1] ?? '') && !isValue(at - 1);
  const values = words.flatMap((word, at) => {
    if (/^--?([^=]*)/.exec(word)?.[1] !== name || isValue(at)) return [];
    if (word.includes('=')) return word.replace(/^[^=]*=/, '');
    const next = words[at + 1];
    // `--pre-vote` alone is a switch; a negative number is a value.
    return next === undefined || (/^--?[a-z]/.test(next) && !isValue(at + 1)) ? 'true' : next;
  });
  return name === 'feature-gates' && values.length > 0 ? values.join(',') : values.at(-1);
}
