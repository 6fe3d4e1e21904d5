/** A word of a command line, or a flag with the word that holds its value. */
export interface Flag {
  /** Without dashes. Undefined for a word that belongs to no flag. */
  readonly name: string | undefined;
  /** Undefined for a switch such as `--pre-vote`. */
  readonly value: string | undefined;
  /** The value is a word of its own, as in `--name m1`. */
  readonly isApart: boolean;
}

/** A negative number is a value. */
const flagPattern = /^--?([a-z][\w-]*)(?:=(.*))?$/is;

/** Groups the words of a command line, whether written as `--name=m1`, `-name=m1` or `--name m1`. */
export function flagsIn(words: readonly string[]): Flag[] {
  const flags: Flag[] = [];
  for (const word of words) {
    const [, name, value] = flagPattern.exec(word) ?? [];
    const last = flags.at(-1);
    if (name !== undefined) flags.push({ name, value, isApart: false });
    else if (last?.name !== undefined && last.value === undefined)
      flags.splice(-1, 1, { name: last.name, value: word, isApart: true });
    else flags.push({ name: undefined, value: word, isApart: true });
  }
  return flags;
}

/** The value of a flag. If it is repeated, etcd uses the last one, but merges feature gates. */
export function flagValue(words: readonly string[], name: string): string | undefined {
  const values = flagsIn(words)
    .filter((flag) => flag.name === name)
    .map(({ value = 'true' }) => value);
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
