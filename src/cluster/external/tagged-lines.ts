/** Returns the lines that begin with a word, without that word. */
export type TaggedLines = (tag: string) => string[];

/** Reads the output of a script that says what each line is about in its first word. */
export const taggedLines =
  (lines: readonly string[]): TaggedLines =>
  (tag) =>
    lines.flatMap((line) => (line.startsWith(`${tag} `) ? [line.slice(tag.length + 1)] : []));

/** Splits such output before each line with this word. */
export function sectionsIn(lines: readonly string[], tag: string): TaggedLines[] {
  const starts = lines.flatMap((line, index) => (line.startsWith(`${tag} `) ? [index] : []));
  return starts.map((start, index) => taggedLines(lines.slice(start, starts[index + 1])));
}
