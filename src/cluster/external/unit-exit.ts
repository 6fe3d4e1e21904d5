import { outOfMemory } from '../../record/journal/recorded-run.ts';
import { withoutTrace } from '../member-log.ts';
import { parseLogLine, signalled } from '../parse-log.ts';

/** `systemctl show` forgets the exit code when it restarts a unit, so it is read from the journal. */
const failed = /^\S+: [Mm]ain process exited, code=(exited|killed|dumped), status=(\d+)/;
const stopped = /^\S+: (?:Deactivated successfully|Succeeded)\.$|^Stopped /;
const started = /^Start(?:ing|ed) /;
const starved = /^\S+: Failed with result 'oom-kill'/;
const revived = /^\S+: Scheduled restart job/;
/** etcd 3.4 writes to the journal without a level. */
const full = /no space left/i;

/** Whether a line in the journal of a unit is about a start or an exit of etcd. */
export const isAboutExit = (line: string): boolean =>
  isFatal(line) ||
  [started, failed, stopped, starved, revived, signalled, full].some((pattern) =>
    pattern.test(line),
  );

/** How etcd exited according to these lines, in the same form as for a container: `exit code 2: panic: …`. */
export function exitOfUnit(lines: readonly string[]): string {
  const has = (pattern: RegExp): boolean => lines.some((line) => pattern.test(line));
  const failure = lines.findLast((line) => failed.test(line));
  const end = failure ?? lines.find((line) => stopped.test(line));
  const fatal = withoutTrace(lines.find(isFatal) ?? lines.find((line) => full.test(line)));
  if (end === undefined) return fatal ?? 'no log';
  // A shell, or `ExecStart=-…`, makes a success of any exit.
  if (failure === undefined && has(revived) && !has(signalled)) return fatal ?? end;
  const said = has(starved) ? outOfMemory : (fatal ?? end);
  return `exit code ${exitCodeIn(end)}: ${said}`;
}

/**
 * The same if etcd crashed after the first start in these lines. If the unit starts it directly, systemd logs its end, and
 * without that a fatal line is of another program, such as one in `ExecStartPre`.
 */
export function crashAfterStart(lines: readonly string[], isDirect = false): string | undefined {
  const start = lines.findIndex((line) => started.test(line));
  const after = start < 0 ? [] : lines.slice(start);
  if (isDirect && !after.some(isEnd)) return undefined;
  const hasCrashed = after.some((line) => isFatal(line) || isError(line)) || wasRevived(lines);
  return hasCrashed ? exitOfUnit(after) : undefined;
}

/** What etcd printed after the last start in the journal of its unit, and how it ended. */
export function lastStartOfUnit(journal: readonly string[]) {
  // A unit of the type `notify` logs `Starting`, and `Started` once etcd is ready.
  const starting = journal.findLastIndex((line) => line.startsWith('Starting '));
  const start = starting < 0 ? journal.findLastIndex((line) => started.test(line)) : starting;
  const lines = journal.slice(start + 1);
  const end = lines.findLast((line) => failed.test(line)) ?? lines.find(isEnd);
  return {
    lines: lines.filter((line) => !ofSystemd.test(line)),
    code: end === undefined ? undefined : exitCodeIn(end),
    isOutOfMemory: lines.some((line) => starved.test(line)),
  };
}

/** Unless it could not run the program. */
const ofSystemd =
  /^(?:\S+\.service: (?!Failed (?:to|at) )|Started |Stopp(?:ing|ed) |Failed to start )/;

function exitCodeIn(end: string): number {
  const [, how = 'exited', status = 0] = failed.exec(end) ?? [];
  return Number(status) + (how === 'exited' ? 0 : 128);
}

const isEnd = (line: string): boolean => failed.test(line) || stopped.test(line);

/** Whether systemd replaced a process that began after the first end in these lines. Only that end is drill's doing. */
function wasRevived(lines: readonly string[]): boolean {
  const from = (rest: readonly string[], test: (line: string) => boolean) =>
    rest.some(test) ? rest.slice(rest.findIndex(test)) : [];
  const next = from(from(lines, isEnd), (line) => started.test(line));
  return from(next, (line) => failed.test(line)).some((line) => revived.test(line));
}

const isFatal = (line: string): boolean => parseLogLine(line).level === 'fatal';

/** A signal does not count, not even as the status of a shell: drill may have sent it. */
function isError(line: string): boolean {
  const [, how, status = 0] = failed.exec(line) ?? [];
  const isSignal = how === 'killed' || (Number(status) > 128 && Number(status) <= 192);
  return starved.test(line) || (Number(status) > 0 && !isSignal);
}
