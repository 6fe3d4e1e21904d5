import { z } from 'zod';
import { code, table } from './markdown.ts';
import type { Declared } from './source.ts';

type Json = z.core.JSONSchema.JSONSchema;

/** The fields of a schema. A field without a description has the doc comment of its name in `declared`. */
export function schemaTable(schema: z.ZodType, declared: readonly Declared[] = []): string {
  const rowsOf = (object: Json | undefined, prefix: string): string[][] =>
    propertiesOf(object).flatMap(({ key, field, isRequired }) => {
      const name = `${prefix}${key}`;
      const comment = declared.find((each) => each.name === name.replaceAll('[]', ''))?.doc;
      const row = [
        code(name),
        takes(field),
        isRequired ? 'required' : defaultOf(field),
        field.description ?? comment?.replace(/\.$/, '') ?? '',
      ];
      const inner = field.type === 'array' ? `${name}[].` : `${name}.`;
      return [row, ...rowsOf(objectIn(field), inner)];
    });
  return table(['field', 'takes', 'default', 'what it is'], rowsOf(jsonOf(schema), ''));
}

/** `{ within, during? }`; empty if there are no options. */
export function optionsOf(schema: z.ZodType): string {
  const options = propertiesOf(objectIn(jsonOf(schema)));
  const names = options.map(({ key, isRequired }) => (isRequired ? key : `${key}?`));
  return names.length === 0 ? '' : `{ ${names.join(', ')} }`;
}

const jsonOf = (schema: z.ZodType): Json => z.toJSONSchema(schema, { io: 'input' });

const propertiesOf = (object: Json | undefined) =>
  Object.entries(object?.properties ?? {}).map(([key, field]) => ({
    key,
    field: field as Json,
    isRequired: object?.required?.includes(key) ?? false,
  }));

/** The one object that a field can be, or be a list of. */
function objectIn(field: Json): Json | undefined {
  if (field.properties) return field;
  if (field.items) return objectIn(field.items as Json);
  return field.anyOf?.find(({ properties }) => properties);
}

function takes(field: Json): string {
  const choices = field.anyOf ?? field.oneOf;
  if (choices) return [...new Set(choices.map(takes))].join(' or ');
  const values = field.enum ?? (field.const === undefined ? [] : [field.const]);
  if (values.length > 0) return values.map((value) => code(String(value))).join(', ');
  if (field.type === 'array') return `list of ${takes(field.items as Json)}`;
  const { minimum, maximum = Infinity } = field;
  if (minimum !== undefined && maximum < Number.MAX_SAFE_INTEGER) return `${minimum} to ${maximum}`;
  return [field.type ?? 'any'].flat().join(' or ');
}

/** The defaults within an object stand in the rows of its fields. */
const defaultOf = (field: Json): string =>
  field.default === undefined || objectIn(field) ? '' : code(JSON.stringify(field.default));
