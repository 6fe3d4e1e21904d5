import { DrillError } from '../../lib/errors.ts';

const hourMs = 3_600_000;

/** A time zone: how far its clocks are ahead of UTC at a moment. */
export interface Zone {
  readonly name: string;
  offsetMs(atMs: number): number;
}

export const utc: Zone = { name: 'UTC', offsetMs: () => 0 };

/** Of a name such as `Europe/Berlin`, or of an offset such as `+01:00`. */
export function zoneOf(name: string): Zone {
  let format: Intl.DateTimeFormat;
  try {
    format = new Intl.DateTimeFormat('en', { timeZone: name, timeZoneName: 'longOffset' });
  } catch (error) {
    const message = `\`--zone ${name}\` is not a time zone. Use a name such as UTC or Europe/Berlin, or an offset such as +01:00.`;
    throw new DrillError(message, undefined, error);
  }
  const byHour = new Map<number, number>();
  return {
    name,
    offsetMs(atMs) {
      const hour = Math.floor(atMs / hourMs);
      const offsetMs = byHour.get(hour) ?? offsetIn(format.format(atMs));
      byHour.set(hour, offsetMs);
      return offsetMs;
    },
  };
}

function offsetIn(formatted: string): number {
  const [, offset = 'Z'] = /GMT([+-]\d\d:\d\d)/.exec(formatted) ?? [];
  return -Date.parse(`1970-01-01T00:00${offset}`);
}

/** The moment at which the clocks of a zone show `shownMs`. */
export const fromWall = (shownMs: number, zone: Zone): number =>
  shownMs - zone.offsetMs(shownMs - zone.offsetMs(shownMs));

/** `2027-01-09 03:12:07` in a zone. */
export const wallText = (atMs: number, zone: Zone): string =>
  new Date(atMs + zone.offsetMs(atMs)).toISOString().slice(0, 19).replace('T', ' ');

const usual = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3,9}Z$/;
const withZone = /:\d\d(?:[.,]\d+)?(?:Z|[+-]\d\d:?\d\d)$/;
const sinceEpoch = /^\d+(?:\.\d+)?(?:e\+?\d+)?$/;

/** Of a time that names its zone, or counts from 1970. NaN for any other. */
export function absoluteMs(time: string): number {
  if (usual.test(time)) return usualMs(time);
  if (withZone.test(time)) return Date.parse(time.replace(',', '.'));
  if (!sinceEpoch.test(time)) return Number.NaN;
  // Seconds, milliseconds, microseconds or nanoseconds: only one of them gives a time of this century.
  const value = Number(time);
  const units = [value * 1000, value, value / 1000, value / 1e6];
  return Math.floor(units.find((ms) => ms > 1e12 && ms < 4e12) ?? Number.NaN);
}

/** Of `2027-01-09T03:12:07.123456Z` at a place in a text. `Date.parse` takes as long as the rest of a line. */
export function usualMs(text: string, at = 0): number {
  const year = 100 * twoDigits(text, at) + twoDigits(text, at + 2);
  const dayMs = Date.UTC(year, twoDigits(text, at + 5) - 1, twoDigits(text, at + 8));
  const minutes = 60 * twoDigits(text, at + 11) + twoDigits(text, at + 14);
  const hundredths = 100 * twoDigits(text, at + 17) + twoDigits(text, at + 20);
  return dayMs + 60_000 * minutes + 10 * hundredths + text.charCodeAt(at + 22) - zero;
}

const zero = '0'.charCodeAt(0);

const twoDigits = (text: string, at: number): number =>
  10 * (text.charCodeAt(at) - zero) + text.charCodeAt(at + 1) - zero;

const months = 'jan feb mar apr may jun jul aug sep oct nov dec'.split(' ');
const withoutYear = /^(\D{3})\S* +(\d+) (.*)/;

export const lacksYear = (time: string): boolean => withoutYear.test(time);

/** Of a time without a zone, as if it were in UTC. Without a year, it is the latest such time up to `nowMs`. NaN if it is none. */
export function wallMs(time: string, nowMs: number): number {
  const [, name, day = '', clock] = withoutYear.exec(time) ?? [];
  if (name === undefined) return Date.parse(`${time.replaceAll('/', '-').replace(' ', 'T')}Z`);
  const month = String(months.indexOf(name.toLowerCase()) + 1).padStart(2, '0');
  const inYear = (year: number): number =>
    Date.parse(`${year}-${month}-${day.padStart(2, '0')}T${clock}Z`);
  const year = new Date(nowMs + 24 * hourMs).getUTCFullYear();
  return inYear(year) <= nowMs + 24 * hourMs ? inYear(year) : inYear(year - 1);
}

/** Tells the times of the lines of one file, in their order. */
export function openClock(zone: Zone | undefined, nowMs: number) {
  let lastMs = Number.NaN;
  /** The last line that had both its own time with a zone and a prefix with a time. */
  let anchor: { readonly prefix: string; readonly atMs: number } | undefined;
  const lacks = { zone: false, year: false };

  function local(time: string): number {
    const atMs = fromWallOrNaN(wallMs(time, nowMs), zone ?? utc);
    if (Number.isNaN(atMs)) return atMs;
    lacks.zone ||= zone === undefined;
    lacks.year ||= lacksYear(time);
    return atMs;
  }

  function read(own: string | undefined, prefix: string | undefined, isOfEtcd: boolean): number {
    const ownMs = own === undefined ? Number.NaN : absoluteMs(own);
    if (!Number.isNaN(ownMs)) {
      if (prefix !== undefined) anchor = { prefix, atMs: ownMs };
      return ownMs;
    }
    const time = prefix ?? own;
    if (time === undefined) return Number.NaN;
    const prefixMs = absoluteMs(time);
    if (!Number.isNaN(prefixMs)) return prefixMs;
    if (anchor) return anchor.atMs + wallMs(time, anchor.atMs) - wallMs(anchor.prefix, anchor.atMs);
    // A line of systemd alone must not make a file one without zones.
    return isOfEtcd || lacks.zone || zone ? local(time) : Number.NaN;
  }

  return {
    lacks: lacks as Readonly<typeof lacks>,
    /** A line without a time, such as a panic, gets that of the line before. NaN if there is none. */
    timeOf(own: string | undefined, prefix: string | undefined, isOfEtcd: boolean): number {
      const atMs = read(own, prefix, isOfEtcd);
      // raft and syslog print whole seconds, between lines that are more exact.
      const isRounded = lastMs > atMs && lastMs < atMs + 1000 && atMs % 1000 === 0;
      if (!Number.isNaN(atMs) && !isRounded) lastMs = atMs;
      return lastMs;
    },
  };
}

const fromWallOrNaN = (ms: number, zone: Zone): number =>
  Number.isNaN(ms) ? ms : fromWall(ms, zone);
