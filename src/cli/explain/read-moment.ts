import { absoluteMs, fromWall, utc, wallMs, type Zone } from '../../explain/read/times.ts';
import { durationMs, durationPattern } from '../../lib/duration.ts';
import { DrillError } from '../../lib/errors.ts';

const dateAndTime =
  /^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d)(:\d\d(?:\.\d+)?)? ?(Z|[+-]\d\d:?\d\d)?)?$/;

/** The value of `--since` or `--until`: a time ago, or a date. */
export function readMoment(flag: string, text: string, nowMs: number, zone: Zone = utc): number {
  const [, days] = /^(\d+)d$/.exec(text) ?? [];
  if (days !== undefined) return nowMs - durationMs(`${24 * Number(days)}h`);
  if (durationPattern.test(text)) return nowMs - durationMs(text);
  const [, date, clock = '00:00', seconds = ':00', offset] = dateAndTime.exec(text) ?? [];
  const time = `${date}T${clock}${seconds}`;
  const atMs = offset === undefined ? wallMs(time, nowMs) : absoluteMs(time + offset);
  if (date === undefined || Number.isNaN(atMs))
    throw new DrillError(
      `\`${flag} ${text}\` is not a time. Use a duration such as 12h or 3d, or a date such as '2027-01-09 03:00'.`,
    );
  return offset === undefined ? fromWall(atMs, zone) : atMs;
}
