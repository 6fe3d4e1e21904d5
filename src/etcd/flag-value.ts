/** The value of a flag on a command line of etcd. If it is repeated, etcd uses the last one, but merges feature gates. */
export function flagValue(words: readonly string[], name: string): string | undefined {
  const values = words.flatMap((word, at) => {
    if (/^--?([^=]*)/.exec(word)?.[1] !== name) return [];
    if (word.includes('=')) return word.replace(/^[^=]*=/, '');
    const next = words[at + 1];
    // `--pre-vote` alone is a switch; a negative number is a value.
    return next === undefined || /^--?[a-z]/.test(next) ? 'true' : next;
  });
  return name === 'feature-gates' && values.length > 0 ? values.join(',') : values.at(-1);
}

const takesText =
  /^--?(?:name|cors|host-whitelist|[a-z-]+-(?:token|file|dir|name|cn|hostname|user|password))$/;

/**
 * Joins a flag that takes any text with a flag that follows it, as after an empty variable: etcd takes that as the value.
 * Only for the arguments of a process, because other sources lose empty ones.
 */
export function withTakenFlags(words: readonly string[]): string[] {
  const joined: string[] = [];
  for (const word of words) {
    const isTaken = word.startsWith('-') && takesText.test(joined.at(-1) ?? '');
    joined.push(isTaken ? `${joined.pop()}=${word}` : word);
  }
  return joined;
}
