import { DrillError } from './errors.ts';

/** Milliseconds as a number, or text with units: `250ms`, `10s`, `5 min`, `1m30s`, `1.5h`. */
export type Duration = string | number;

const unitMs = new Map([
  ['ms', 1],
  ['s', 1000],
  ['m', 60_000],
  ['h', 3_600_000],
]);
const part = /(\d+(?:\.\d+)?) ?(ms|min|[smh]) ?/gy;

/** Matches the text of a whole duration, for schemas. */
export const durationPattern = new RegExp(`^(?:${part.source})+$`);

/** Converts a duration to milliseconds; throws a `DrillError` if it is invalid. */
export function durationMs(value: Duration): number {
  if (typeof value === 'number' && Number.isFinite(value) && value >= 0) return value;
  const parts = typeof value === 'string' ? [...value.matchAll(part)] : [];
  if (parts.length === 0 || parts.map(([text]) => text).join('') !== value)
    throw new DrillError(
      `${JSON.stringify(value) ?? String(value)} is not a duration. Use milliseconds, or a number with \`ms\`, \`s\`, \`m\` or \`h\`, for example "10s".`,
    );
  return parts.reduce(
    (sum, [, amount, unit = '']) =>
      sum + Number(amount) * (unitMs.get(unit === 'min' ? 'm' : unit) ?? 0),
    0,
  );
}

/** For options that a scenario file passes, which runs without a type check. */
export function requireMs(of: string, options: Readonly<Record<string, unknown>>): void {
  for (const [name, value] of Object.entries(options))
    if (typeof value !== 'number' || !(value >= 0))
      throw new DrillError(
        `\`${name}\` of \`${of}\` is ${JSON.stringify(value) ?? 'missing'}. Pass milliseconds, such as \`${name}: 3000\`.`,
      );
}

/** As `durationMs` reads it, in the largest unit that divides it: `90s`, `1h`. */
export function durationText(ms: number): string {
  const [unit, size] = [...unitMs].findLast(([, each]) => ms % each === 0) ?? ['ms', 1];
  return `${ms / size}${unit}`;
}

/** A duration with three significant digits: `0.42 ms`, `312 ms`, `1.26 s`, `12.4 s`, `3 min 05 s`, `2 h 07 min`. */
export function formatDuration(ms: number): string {
  if (ms < 0) return `−${formatDuration(-ms)}`;
  const trimmed = (value: number, digits: number): number => Number(value.toFixed(digits));
  if (ms < 999.5) return `${trimmed(ms, ms < 9.995 ? 2 : 0)} ms`;
  if (ms < 59_950) return `${trimmed(ms / 1000, ms < 9995 ? 2 : 1)} s`;
  const padded = (value: number): string => String(value).padStart(2, '0');
  const seconds = Math.round(ms / 1000);
  if (seconds < 3600 && seconds % 60 === 0) return `${seconds / 60} min`;
  if (seconds < 3600) return `${Math.floor(seconds / 60)} min ${padded(seconds % 60)} s`;
  const minutes = Math.round(seconds / 60);
  const hours = `${Math.floor(minutes / 60)} h`;
  return minutes % 60 === 0 ? hours : `${hours} ${padded(minutes % 60)} min`;
}
