import { Cron } from 'croner';
import { DrillError } from '../lib/errors.ts';
import { twoDigits } from '../lib/format.ts';

/** When a plan runs, in numbers, in its own time zone. */
export interface Times {
  readonly minutes: readonly number[];
  readonly hours: readonly number[];
  readonly months: readonly number[];
  /** The day matches one of these. */
  readonly dates: readonly Dates[];
}

/** Both match: days of a month, and weekdays from 1, Monday, to 7. */
interface Dates {
  readonly days: readonly number[];
  readonly weekdays: readonly number[];
}

const upTo = (last: number, first = 1): number[] =>
  Array.from({ length: last - first + 1 }, (_, index) => first + index);
const every = {
  minutes: upTo(59, 0),
  hours: upTo(23, 0),
  days: upTo(31),
  months: upTo(12),
  weekdays: upTo(7),
};

const nicknames: Readonly<Record<string, string>> = {
  '@hourly': '0 * * * *',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@weekly': '0 0 * * 0',
  '@monthly': '0 0 1 * *',
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
};

/** Reads five fields of cron as `drill gameday serve` does, with `2#2` for the second Tuesday of a month. */
function timesOf(cron: string): Times {
  const fields = (nicknames[cron.trim()] ?? cron).trim().split(/\s+/);
  const [minute = '', hour = '', day = '', month = '', weekday = ''] = fields;
  if (fields.length !== 5 || /[LW]/i.test(day) || /L/i.test(weekday))
    throw new DrillError(
      `No scheduler of the system can express "${cron}", only five fields without \`L\` and \`W\`. \`drill gameday serve\` runs it.`,
    );
  if (new Cron(cron, { paused: true }).nextRun() === null)
    throw new DrillError(`No date matches \`${cron}\`. Correct it.`);
  /** The values whose time in January 2024, which begins on a Monday, matches the pattern. */
  const matching = (
    pattern: string,
    values: readonly number[],
    at: (value: number) => [month: number, day: number, hour?: number, minute?: number],
  ): number[] => {
    const job = new Cron(pattern, { paused: true, timezone: 'UTC' });
    return values.filter((value) => job.match(new Date(Date.UTC(2024, ...at(value)))));
  };
  const daysOf = (field: string): number[] =>
    matching(`* * ${field} * *`, every.days, (value) => [0, value]);
  const weekdaysOf = (field: string): number[] =>
    matching(`* * * * ${field}`, every.weekdays, (value) => [0, value]);

  const isAny = (field: string): boolean => field === '*' || field === '?';
  const isBoth = weekday.startsWith('+');
  const onWeekdays = weekday
    .replace('+', '')
    .split(',')
    .map((part): Dates => {
      const [days = '', nth] = part.split('#');
      const first = nth === undefined ? 1 : 7 * Number(nth) - 6;
      return {
        days: nth === undefined ? every.days : upTo(Math.min(first + 6, 31), first),
        weekdays: weekdaysOf(days),
      };
    });
  const onDays = isAny(day) ? every.days : daysOf(day);
  const both = onWeekdays
    .map(({ days, weekdays }) => ({ days: days.filter((each) => onDays.includes(each)), weekdays }))
    .filter(({ days }) => days.length > 0);
  // With a day and a weekday, cron runs if one of them matches.
  const isEither = !isAny(day) && !isAny(weekday) && !isBoth;
  return {
    minutes: matching(`${minute} * * * *`, every.minutes, (value) => [0, 1, 0, value]),
    hours: matching(`* ${hour} * * *`, every.hours, (value) => [0, 1, value]),
    months: matching(`* * * ${month} *`, every.months, (value) => [value - 1, 1]),
    dates: isEither ? [{ days: onDays, weekdays: every.weekdays }, ...onWeekdays] : both,
  };
}

/** The `OnCalendar` lines of systemd: `Tue *-*-08..14 10:00:00 Europe/Berlin`. */
export function onCalendar(cron: string, timeZone: string): string[] {
  const { minutes, hours, months, dates } = timesOf(cron);
  const time = `${ranges(hours, every.hours)}:${ranges(minutes, every.minutes)}:00`;
  return dates.map(({ days, weekdays }) => {
    const on = ranges(weekdays, every.weekdays, (day) => names[day - 1] ?? '');
    return `${on === '*' ? '' : `${on} `}*-${ranges(months, every.months)}-${ranges(days, every.days)} ${time} ${timeZone}`;
  });
}

const names = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'];
/** `*` for all, else `08..10,12`. */
function ranges(
  values: readonly number[],
  all: readonly number[],
  show: (value: number) => string = twoDigits,
  to = '..',
): string {
  if (values.length === all.length) return '*';
  const runs: number[][] = [];
  for (const value of values) {
    const run = runs.at(-1);
    if (run?.at(-1) === value - 1) run.push(value);
    else runs.push([value]);
  }
  return runs
    .map((run) => [...new Set([run[0], run.at(-1)])].map((value) => show(value ?? 0)).join(to))
    .join(',');
}

/**
 * A line for cron, which knows only the time zone of its machine, `localZone`. In another one, and where day and weekday
 * must both match, cron asks every quarter of an hour whether it is time: all zones differ by quarters.
 */
export function cronLine(
  cron: string,
  timeZone: string,
  command: string,
  localZone: string,
): string {
  const { minutes, hours, months, dates } = timesOf(cron);
  const inCron = command.replaceAll('%', String.raw`\%`);
  const [only] = dates;
  const isEither = only?.days.length === every.days.length || only?.weekdays.length === 7;
  if (timeZone === localZone && dates.length === 1 && only && isEither) {
    const fields = [
      ranges(minutes, every.minutes, String, '-'),
      ranges(hours, every.hours, String, '-'),
      ranges(only.days, every.days, String, '-'),
      ranges(months, every.months, String, '-'),
      ranges(only.weekdays, every.weekdays, String, '-'),
    ];
    return `${fields.join(' ')} ${inCron}`;
  }
  const oneOf = (
    values: readonly number[],
    all: readonly number[],
    show: (value: number) => string = twoDigits,
  ): string => (values.length === all.length ? '.*' : `(${values.map(show).join('|')})`);
  const time = `${oneOf(minutes, every.minutes)} ${oneOf(hours, every.hours)} ${oneOf(months, every.months)}`;
  const date = dates
    .map(
      ({ days, weekdays }) =>
        `${oneOf(days, every.days)} ${oneOf(weekdays, every.weekdays, String)}`,
    )
    .join('|');
  const quarters = minutes.flatMap((value) => [0, 15, 30, 45].map((by) => (value + by) % 60));
  const asked = [...new Set(quarters)].toSorted((a, b) => a - b);
  const now = String.raw`TZ=${timeZone} date '+\%M \%H \%m \%d \%u'`;
  return `${ranges(asked, every.minutes, String, '-')} * * * * ${now} | grep -Eqx '${time} (${date})' && ${inCron}`;
}
