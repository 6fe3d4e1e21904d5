import { DrillError } from '../../lib/errors.ts';
import type { Retention } from './rotate.ts';

const unitMs = new Map([
  ['h', 3_600_000],
  ['d', 86_400_000],
  ['w', 7 * 86_400_000],
]);

/** Reads `--keep 7d` and `--keep-last 5`. */
export const readRetention = (keep: string | undefined, last: string | undefined): Retention => ({
  ...(keep !== undefined && { withinMs: readAge('--keep', keep) }),
  ...(last !== undefined && { last: readCount(last) }),
});

/** `name` is that of the flag or field. */
export function readAge(name: string, text: string): number {
  const [, amount, unit = ''] = /^(\d+)([a-z])$/.exec(text) ?? [];
  const factor = unitMs.get(unit);
  if (factor === undefined || Number(amount) === 0)
    throw new DrillError(
      `\`${name} ${text}\` is not an age: expected a number with \`h\`, \`d\` or \`w\`, for example 7d.`,
    );
  return Number(amount) * factor;
}

function readCount(text: string): number {
  if (/^[1-9]\d{0,5}$/.test(text)) return Number(text);
  throw new DrillError(`\`--keep-last ${text}\` is not a number of backups: expected 1 or more.`);
}
