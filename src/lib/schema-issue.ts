import type { z } from 'zod';
import { suggest } from './suggest.ts';

/**
 * Describes a validation error with its field and value: `cluster.members is 12: Too big: …`. For an
 * unknown field it suggests the nearest of `fieldsAt` its place, or lists them if none is near.
 */
export function describeIssue(
  issue: z.core.$ZodIssue,
  root: string,
  fieldsAt: (path: readonly PropertyKey[]) => readonly string[],
  input: unknown,
): string {
  const place = [root, ...issue.path].join('.');
  if (issue.code === 'unrecognized_keys') {
    const [key = ''] = issue.keys;
    const fields = fieldsAt(issue.path);
    const meant = suggest(key, fields);
    const hint = meant === undefined ? listOf(fields) : `, did you mean \`${meant}\``;
    return `${place} has no field \`${key}\`${hint}`;
  }
  const value = issue.path.reduce<unknown>(
    (at, name) => (at as Record<PropertyKey, unknown> | undefined)?.[name],
    input,
  );
  if (value === undefined && isWrongType(issue) && issue.path.length > 0)
    return `${place} is missing`;
  return `${place} is ${shown(value)}: ${issue.message}`;
}

/** A discriminated union has no errors of its options, and its message lists the choices. */
const isWrongType = (issue: z.core.$ZodIssue): boolean =>
  issue.code === 'invalid_type' || (issue.code === 'invalid_union' && issue.errors.length > 0);

const listOf = (fields: readonly string[]): string =>
  fields.length > 0 ? `, only ${fields.join(', ')}` : '';

function shown(value: unknown): string {
  if (typeof value === 'function') return `the function \`${value.name}\``;
  if (typeof value === 'bigint') return `${value}n`;
  return JSON.stringify(value) ?? String(value);
}
