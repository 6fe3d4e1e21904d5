import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type ESTree, parseSync, Visitor } from 'rolldown/utils';

/** A declaration or a field, with its doc comment. */
export interface Declared {
  readonly name: string;
  /** The name, with the parameters of a function. */
  readonly usage: string;
  readonly doc: string;
}

/** The exports of `src/index.ts` that are not types, by the comment above their group. */
export function publicExports(): Map<string, Declared[]> {
  const index = sourceOf('src/index.ts');
  const headings = index.comments.filter(({ type }) => type === 'Line');
  const groups = new Map<string, Declared[]>(headings.map(({ value }) => [value.trim(), []]));
  for (const node of index.program.body) {
    const heading = headings.findLast(({ end }) => end < node.start)?.value.trim() ?? '';
    groups.get(heading)?.push(...exportedBy(index, node));
  }
  return groups;
}

function exportedBy(source: Source, node: ESTree.Node): Declared[] {
  if (node.type !== 'ExportNamedDeclaration' && node.type !== 'ExportAllDeclaration') return [];
  if (node.exportKind === 'type' || !node.source) return [];
  const from = sourceOf(join(dirname(source.path), node.source.value));
  if (node.type === 'ExportAllDeclaration')
    return from.program.body.flatMap((each) => exportedBy(from, each));
  return node.specifiers
    .filter(({ exportKind }) => exportKind !== 'type')
    .map(({ local }) => {
      const name = source.textOf(local);
      const { statement, value } = find(from, name);
      return describe(from, name, statement, value);
    });
}

/** The fields of an interface, or of a constant such as a schema. Nested fields are named `outer.inner`. */
export function fieldsOf(path: string, name: string): Declared[] {
  const source = sourceOf(path);
  const { statement } = find(source, name);
  const fields: Declared[] = [];
  const names: string[] = [];
  const enter = (field: ESTree.Node & { key: ESTree.Span }, value: ESTree.Node | undefined) => {
    names.push(source.textOf(field.key));
    fields.push(describe(source, names.join('.'), field, value));
  };
  const leave = () => void names.pop();
  new Visitor({
    Property: (field) => enter(field, field.value),
    TSPropertySignature: (field) => enter(field, field.typeAnnotation?.typeAnnotation),
    TSMethodSignature: (field) => enter(field, field),
    'Property:exit': leave,
    'TSPropertySignature:exit': leave,
    'TSMethodSignature:exit': leave,
  }).visit({ ...source.program, body: [statement] });
  // The fields of a function's options are part of its usage.
  const functions = fields.filter(({ usage }) => usage.endsWith(')'));
  return fields.filter(
    (field) => !functions.some((each) => field.name.startsWith(`${each.name}.`)),
  );
}

export function docOf(path: string, name: string): string {
  const source = sourceOf(path);
  return describe(source, name, find(source, name).statement).doc;
}

type Source = ReturnType<typeof sourceOf>;

function sourceOf(path: string) {
  const text = readFileSync(path, 'utf8');
  const { program, comments } = parseSync(path, text);
  const textOf = ({ start, end }: ESTree.Span): string => text.slice(start, end);
  return { path, program, comments, textOf };
}

function find({ path, program, textOf }: Source, name: string) {
  for (const statement of program.body) {
    const own = statement.type === 'ExportNamedDeclaration' ? statement.declaration : statement;
    const node = own?.type === 'VariableDeclaration' ? own.declarations[0] : own;
    if (!node || !('id' in node) || !node.id) continue;
    if (/^\w+/.exec(textOf(node.id))?.[0] !== name) continue;
    return { statement, value: 'init' in node ? (node.init ?? undefined) : node };
  }
  throw new Error(`${path} does not declare ${name}.`);
}

function describe(source: Source, name: string, at: ESTree.Span, value?: ESTree.Node): Declared {
  const above = source.comments.findLast(({ end }) => end <= at.start);
  const isDoc =
    above?.type === 'Block' && !source.textOf({ start: above.end, end: at.start }).trim();
  const doc = isDoc ? above.value.replaceAll(/^ *\* ?/gm, '').trim() : '';
  if (!value || !('params' in value) || !Array.isArray(value.params))
    return { name, usage: name, doc };
  return {
    name,
    usage: `${name}(${value.params.map((each) => parameter(source, each)).join(', ')})`,
    doc,
  };
}

/** `member`, `options?` or `{ from, to }`. A destructured stage, cluster or member has the name of its type. */
function parameter(source: Source, node: ESTree.Node): string {
  if (node.type === 'AssignmentPattern') return `${parameter(source, node.left)}?`;
  if (node.type === 'RestElement') return `...${parameter(source, node.argument)}`;
  if (node.type === 'Identifier') {
    const type = node.typeAnnotation?.typeAnnotation;
    const name = type?.type === 'TSTypeLiteral' ? keysOf(source, type.members) : node.name;
    return node.optional ? `${name}?` : name;
  }
  if (node.type !== 'ObjectPattern') return source.textOf(node);
  const whole = /^: (?:Pick<)?\w*?(Stage|Cluster|Member)\b/.exec(
    source.textOf(node.typeAnnotation ?? node),
  );
  if (whole?.[1]) return whole[1].toLowerCase();
  return keysOf(source, node.properties);
}

function keysOf({ textOf }: Source, fields: readonly ESTree.Node[]): string {
  const keys = fields.map((field) => {
    if (!('key' in field)) return textOf(field);
    return 'optional' in field && field.optional ? `${textOf(field.key)}?` : textOf(field.key);
  });
  return `{ ${keys.join(', ')} }`;
}
