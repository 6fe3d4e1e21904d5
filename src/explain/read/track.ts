import type { Kind, LogEvent, Place, Statement } from '../events.ts';

type Writable<T> = { -readonly [K in keyof T]: T[K] };

/** Lines of one member, reduced to what rules need. Both lists are in the order of the file. */
export interface Track {
  readonly events: LogEvent[];
  /** When it logged anything, to a tenth of a second. */
  readonly activity: number[];
  /** The events that further lines may extend, by what they say. */
  readonly open: Map<string, Writable<LogEvent>>;
}

export const emptyTrack = (): Track => ({ events: [], activity: [], open: new Map() });

export function addActivity({ activity }: Track, atMs: number): void {
  if (!(Math.abs(atMs - (activity.at(-1) ?? Number.NaN)) < 100)) activity.push(atMs);
}

/** The longest pause within one event, for statements that a troubled member repeats thousands of times. */
const repeatsWithinMs: Partial<Record<Kind, number>> = {
  'slow-request': 5000,
  'stuck-request': 5000,
  'large-request': 10_000,
  'waiting-read': 2000,
  'link-down': 10_000,
  'refused-certificate': 60_000,
  'heard-election': 200,
  'late-heartbeat': 200,
  campaign: 10_000,
  alarm: 60_000,
};

/** After these, a repeated statement is about something new. */
const turningPoints: ReadonlySet<Kind> = new Set(['start', 'leader', 'link-up']);

/** Healthy clusters log a slow request now and then. Fewer in a row than this are not kept. */
const leastSlowRequests = 100;

export function addStatement(track: Track, statement: Statement, atMs: number, place: Place): void {
  const { events, open } = track;
  const { kind } = statement;
  const withinMs = repeatsWithinMs[kind];
  if (turningPoints.has(kind)) open.clear();
  if (withinMs === undefined) {
    events.push(eventOf(statement, atMs, place));
    return;
  }
  const subject = subjectOf(statement);
  let event = open.get(subject);
  if (event && atMs >= event.startMs - withinMs && atMs <= event.endMs + withinMs)
    extend(event, statement, atMs, place);
  else {
    event = eventOf(statement, atMs, place);
    open.set(subject, event);
  }
  if (event.count === (kind === 'slow-request' ? leastSlowRequests : 1)) events.push(event);
}

function eventOf(statement: Statement, atMs: number, { source, line }: Place): LogEvent {
  const leadMs = Math.round(tookOf(statement));
  return Object.assign(
    { startMs: atMs, endMs: atMs, count: 1, leadMs, source, line },
    detached(statement),
  );
}

function extend(event: Writable<LogEvent>, statement: Statement, atMs: number, place: Place): void {
  const beganMs = Math.min(event.startMs - event.leadMs, atMs - tookOf(statement));
  if (tookOf(statement) > tookOf(event)) Object.assign(event, statement, place);
  event.startMs = Math.min(event.startMs, atMs);
  event.endMs = Math.max(event.endMs, atMs);
  event.leadMs = Math.round(event.startMs - beganMs);
  event.count += 1;
}

const tookOf = (statement: Statement): number => ('tookMs' in statement ? statement.tookMs : 0);

function subjectOf(statement: Statement): string {
  switch (statement.kind) {
    case 'link-down':
      return `${statement.peer} ${statement.how} ${statement.isProbe}`;
    case 'refused-certificate':
      return `from ${statement.host}`;
    case 'alarm':
      return `${statement.alarm} ${statement.peer}`;
    default:
      return statement.kind;
  }
}

/** A part of a string keeps the whole string in memory, which here is a whole chunk of the file. */
function detached<T extends object>(value: T): T {
  const texts = value as Record<string, unknown>;
  for (const name in texts) {
    const text = texts[name];
    if (typeof text === 'string' && name !== 'kind') texts[name] = ownCopy(text);
  }
  return value;
}

const copies = new Map<string, string>();

/** These are ids, addresses and names, of which there are few. */
export function ownCopy(text: string): string {
  let copy = copies.get(text);
  if (copy === undefined) {
    copy = structuredClone(text);
    copies.set(copy, copy);
  }
  return copy;
}
