import { existsSync, realpathSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { z } from 'zod';
import { DrillError } from '../lib/errors.ts';
import { withoutEdition } from './import-file.ts';
import { readText } from '../lib/read-text.ts';

/**
 * `my-drill.ts:12`: the line of the scenario file `source` that led to `error`, or that sets the invalid
 * field of `part`. Only `source` if the line is unknown, or if it is the name of a built-in drill.
 */
export function placeOf(source: string, error: unknown, part: string): string {
  const thrown = thrownAt(source, error);
  if (thrown !== undefined || !(error instanceof DrillError)) return thrown ?? source;
  const line = lineOfField(textOf(source), [part, ...namesIn(error.cause)]);
  return line === undefined ? source : `${source}:${line}`;
}

/** The innermost line of a scenario file in the stack of an error. */
export function thrownAt(source: string, error: unknown): string | undefined {
  if (!existsSync(source) || !(error instanceof Error)) return undefined;
  const path = realpathSync(source);
  const files = [`${pathToFileURL(path).href}:`, `${path}:`];
  for (const frame of withoutEdition(error.stack ?? '').split('\n')) {
    const file = files.find((each) => /^ +at /.test(frame) && frame.includes(each));
    if (file !== undefined) return `${source}:${frame.split(file)[1]?.split(':')[0]}`;
  }
  return undefined;
}

/** The first line that starts a step or a wait without `await`, if there is one. */
export function missingAwait(source: string): string | undefined {
  // Not after `=>`, `(` and the like: there, the line continues an expression that may be awaited.
  const call =
    /(?<![>[(,?:=&|]\s*)^[ \t]*(?:\w+\.)?(?:step|recovery|load\.run|cluster\.(?:elects|converges))\(/m;
  const text = textOf(source);
  const at = text.search(call);
  return at < 0 ? undefined : `${source}:${text.slice(0, at).split('\n').length}`;
}

/** The text of a scenario file; empty for the name of a built-in drill. */
export function textOf(source: string): string {
  try {
    return readText(source);
  } catch {
    return '';
  }
}

/** The path to an invalid field, or the name of a function that was not called. */
function namesIn(cause: unknown): string[] {
  if (typeof cause === 'function') return [cause.name];
  const [issue] = cause instanceof z.ZodError ? cause.issues : [];
  const unknown = issue?.code === 'unrecognized_keys' ? issue.keys.slice(0, 1) : [];
  return [...(issue?.path ?? []), ...unknown]
    .map(String)
    .filter((name) => /^[a-z]\w*$/i.test(name));
}

/** Finds one name after the other, from the call of `scenario` on. */
function lineOfField(text: string, names: readonly string[]): number | undefined {
  let at = text.search(/\bscenario\s*\(/);
  if (at < 0) return undefined;
  for (const name of names) {
    const rest = text.slice(at);
    // First as a field, because a summary may contain the same word.
    const field = rest.search(new RegExp(`\\b${name}['"]?\\s*:`));
    at += Math.max(0, field >= 0 ? field : rest.search(new RegExp(`\\b${name}\\b`)));
  }
  return text.slice(0, at).split('\n').length;
}
