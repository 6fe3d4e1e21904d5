/** Returns the lines that begin with a word, without that word. */
export type TaggedLines = (tag: string) => string[];

/** Reads the output of a script that says what each line is about in its first word. */
export const taggedLines =
  (lines: readonly string[]): TaggedLines =>
  (tag) =>
    lines.flatMap((line) => (line.startsWith(`${tag} `) ? [line.slice(tag.length + 1)] : []));
