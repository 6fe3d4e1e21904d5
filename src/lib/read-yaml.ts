import { type Document, isMap, isScalar, LineCounter, parseDocument } from 'yaml';
import type { z } from 'zod';
import { DrillError, explained } from './errors.ts';
import { readText } from './read-text.ts';
import { describeIssue } from './schema-issue.ts';

/** The place of a value in a file: `['stages', 0, 'target']`. */
export type Fields = readonly PropertyKey[];

export interface YamlFormat<T> {
  readonly schema: z.ZodType<T>;
  /** What messages call the whole file: `plan`. */
  readonly root: string;
  /** The fields that exist at a place. */
  readonly fieldsAt: (fields: Fields) => readonly string[];
  /** What to do if the file cannot be read. */
  readonly hint: string;
}

export interface YamlFile<T> {
  readonly content: T;
  /** `path:line:column` of a field, or of the nearest one around it. */
  placeOf(this: void, fields: Fields): string;
}

/** Reads a YAML file that people write. Mistakes are reported with line and column. */
export function readYaml<T>(
  path: string,
  { schema, root, fieldsAt, hint }: YamlFormat<T>,
): YamlFile<T> {
  const source = explained(
    () => readText(path),
    (reason) => `Cannot read ${path}: ${reason}. ${hint}`,
  );
  const lineCounter = new LineCounter();
  const document = parseDocument(source, { lineCounter, prettyErrors: false, merge: true });
  const at = (offset: number): string => {
    const { line, col } = lineCounter.linePos(offset);
    return `${path}:${line}:${col}`;
  };
  const [syntax] = document.errors;
  if (syntax) throw new DrillError(`${at(syntax.pos[0])}: ${syntax.message}.`);
  const input: unknown = explained(
    () => document.toJS(),
    (reason) => `${path} is not ${/^[aeiou]/.test(root) ? 'an' : 'a'} ${root}: ${reason}.`,
  );
  if (input === null) throw new DrillError(`${path} is empty. ${hint}`);
  const parsed = schema.safeParse(withoutExtensions(input));
  const placeOf = (fields: Fields): string => at(offsetOf(document, fields));
  if (parsed.success) return { content: parsed.data, placeOf };
  const { issues } = parsed.error;
  // A misspelt field is also a missing one.
  const issue = issues.find(({ code }) => code === 'unrecognized_keys') ?? issues[0];
  if (!issue) throw parsed.error;
  const place =
    issue.code === 'unrecognized_keys'
      ? at(offsetOf(document, [...issue.path, issue.keys[0] ?? ''], true))
      : placeOf(issue.path);
  throw new DrillError(`${place}: ${describeIssue(issue, root, fieldsAt, input)}.`);
}

/** As in Compose files, keys at the top that begin with `x-` only hold anchors. */
export const extensionKey = /^x-/;

function withoutExtensions(input: unknown): unknown {
  if (typeof input !== 'object' || input === null || Array.isArray(input)) return input;
  return Object.fromEntries(Object.entries(input).filter(([key]) => !extensionKey.test(key)));
}

/** Where a field begins, or else what contains it; `isKey` finds its name instead of its value. */
function offsetOf(document: Document, fields: Fields, isKey = false): number {
  if (fields.length === 0) return 0;
  const around = fields.slice(0, -1);
  const map = isKey ? document.getIn(around, true) : undefined;
  const node = isMap(map)
    ? map.items.find(({ key }) => isScalar(key) && key.value === fields.at(-1))?.key
    : document.getIn(fields, true);
  const range = (node as { range?: [number, number, number] } | undefined)?.range;
  return range?.[0] ?? offsetOf(document, around);
}
