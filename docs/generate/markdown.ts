import type { Declared } from './source.ts';

/** A Markdown table. Escapes `|` and line breaks in cells. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|').replaceAll('\n', ' ')).join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}

/** `` `a=1` `b=2` `` */
export const settings = (values: Readonly<Record<string, unknown>>): string =>
  Object.entries(values)
    .map(([name, value]) => `\`${name}=${String(value)}\``)
    .join(' ');

export const code = (text: string): string => `\`${text}\``;

/** A link to the heading `name` on the same page. */
export const linkTo = (name: string): string => `[${code(name)}](#${anchorOf(name)})`;

/** The anchor that GitHub gives a heading. */
export const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-');

/** `disk-full` becomes `diskFull`. */
export const functionOf = (name: string): string =>
  name.replaceAll(/-(\w)/g, (_, letter: string) => letter.toUpperCase());

/** A list of functions or fields, each with its doc comment up to the first tag. */
export const entries = (declared: readonly Declared[]): string =>
  declared
    .map(({ usage, doc }) => {
      if (doc === '') throw new Error(`${usage} is in the reference, so it needs a doc comment.`);
      return `- ${code(usage)}: ${doc.replace(/\s@\w.*/s, '').replaceAll(/\s+/g, ' ')}`;
    })
    .join('\n');
