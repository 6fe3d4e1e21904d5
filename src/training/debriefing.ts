import { amount, duration, count } from '../lib/format.ts';
import type { CheckLine } from './judge.ts';
import { fateText } from './missing-writes.ts';
import {
  changes,
  type Detour,
  newlyLost,
  type TrainingRecord,
  type TypedCommand,
} from './record.ts';
import type { Period } from '../lib/period.ts';

/** An exercise that has ended, with everything that its page shows. */
export interface Debriefing extends TrainingRecord {
  readonly endMs: number;
  /** When no write was acknowledged, after the trainee was called. */
  readonly outages: readonly Period[];
  /** What is wrong at the end, if the cluster was examined then. */
  readonly problems?: readonly CheckLine[];
  /** Attempts that `restart` discarded. */
  readonly restarts?: number;
}

/** Writes that were missing but came back are not lost. Undefined if no member could be read. */
export const lostAtEnd = ({ lost }: Pick<TrainingRecord, 'lost'>): number | undefined =>
  lost.length === 0 ? 0 : lost.at(-1)?.keys?.length;

export function lostFigure(record: Pick<TrainingRecord, 'lost'>): string {
  const lost = lostAtEnd(record);
  const { allowed = 0, hasUnread } = record.lost.at(-1) ?? {};
  const own = lost && hasUnread ? `up to ${lost}` : String(lost ?? 'unknown');
  return allowed === 0 ? own : `${own}, and ${count(allowed)} excused`;
}

export const downtimeMs = ({ outages }: Pick<Debriefing, 'outages'>): number =>
  outages.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);

/** Until the first command that changes something; undefined if drill saw none before the repair. */
export const diagnosedMs = ({
  commands,
  fixedMs = Infinity,
}: Pick<TrainingRecord, 'commands' | 'fixedMs'>): number | undefined =>
  commands.find(({ text, t }) => t <= fixedMs && changes(text))?.t;

/** An effect that begins later has another cause. */
const effectWithinMs = 5000;
/** An outage begins with the last acknowledged write, just before the command that causes it. */
const beforeMs = 500;

/** It changes no data, but it shows what earlier commands did. */
const startsOrStops = ({ text }: TypedCommand): boolean =>
  /^\s*member +(?:start|stop)[\w ]*$/.test(text);

/** Without the outage of the exercise, which the few writes of a member that exits again do not end. */
function afterWorking(outages: readonly Period[]): readonly Period[] {
  const first = outages.findIndex(({ fromMs }, index) => {
    const before = outages[index - 1];
    return fromMs > (before ? before.toMs + effectWithinMs : 0);
  });
  return first === -1 ? [] : outages.slice(first);
}

/** Commands after which writes went missing, or stopped although they had worked before. */
export function detours({ commands, lost, outages }: Debriefing, ownPauseMs = 0): Detour[] {
  const changing = (fromMs: number, toMs = fromMs): TypedCommand[] =>
    commands.filter(
      ({ t: typedMs, endedMs = typedMs, text }) =>
        typedMs - beforeMs <= toMs && fromMs <= endedMs + effectWithinMs && changes(text),
    );
  const costs = [
    ...afterWorking(outages.filter(({ fromMs, toMs }) => toMs - fromMs > ownPauseMs)).flatMap(
      ({ fromMs, toMs }) => {
        const causes = changing(fromMs);
        const cost = `${causes.length > 1 ? 'may be why there were ' : ''}no writes for ${duration(toMs - fromMs)}`;
        return causes.map((cause) => ({ t: fromMs, cause, cost }));
      },
    ),
    ...lost.flatMap(({ t, readMs = 0, keys }, index) => {
      const more = newlyLost(keys, lost.slice(0, index).findLast((one) => one.keys)?.keys);
      // The loss may be as old as the last time at which the data could be read, or the start of the read before.
      const before = lost[index - 1];
      if (before === undefined) return []; // The exercise lost these.
      const sinceMs = before.keys === undefined ? before.t : t - 2 * readMs;
      // The text of a command does not tell which files it changed.
      const last = changing(t).at(-1);
      const causes = changing(sinceMs, t).filter((each) => each === last || !startsOrStops(each));
      // They may come back later.
      const cost = `${causes.length > 1 ? 'may be why ' : ''}${amount(more, 'acknowledged write')} went missing`;
      return more > 0 ? causes.map((cause) => ({ t, cause, cost })) : [];
    }),
  ].toSorted((a, b) => a.t - b.t);
  const byCommand = Map.groupBy(costs, ({ cause }) => cause);
  return [...byCommand].map(([command, found]) => ({
    command,
    cost: found.map(({ cost }) => cost).join(', '),
  }));
}

/** Any other command may be an alias or a script, and another `check` may have found a problem. */
const harmless = /^\s*(?:exit|hint|member|solution)\s*$/;

/** Whether the cluster may have changed after `check` had accepted it or, if it never has, since the start. */
export const wentOn = ({
  fixedMs = 0,
  commands,
  states,
}: Pick<TrainingRecord, 'fixedMs' | 'commands' | 'states'>): boolean =>
  [...commands.filter(({ text }) => !harmless.test(text)), ...states].some(
    ({ t }) => t > fixedMs,
  ) ||
  // A script may follow `check` on its line, or still run in another terminal.
  commands.some(
    ({ text, endedMs = Infinity }) =>
      endedMs > fixedMs && !harmless.test(text) && text.trim() !== 'check',
  );

/** What an examination at the end says about the repair. The trainee need not ask `check`: without problems, it is done by then. */
export function foundAtEnd(
  { fixedMs }: Pick<TrainingRecord, 'fixedMs'>,
  endMs: number,
  lines: readonly CheckLine[] | undefined,
): Pick<Debriefing, 'fixedMs' | 'problems'> {
  if (lines === undefined) return {};
  const problems = lines.filter(({ ok }) => !ok);
  return problems.length === 0 ? { fixedMs: fixedMs ?? endMs } : { problems };
}

export type Repair = 'Repaired' | 'Not repaired' | 'Perhaps repaired';

/** What `check` accepted may have been broken since. */
export function repairOf(debriefing: Pick<Debriefing, 'fixedMs' | 'lost' | 'problems'>): Repair {
  const { fixedMs, problems = [] } = debriefing;
  const lost = lostAtEnd(debriefing);
  if (problems.length > 0 && problems.every(({ isDoubtful }) => isDoubtful) && !lost)
    return 'Perhaps repaired';
  return fixedMs !== undefined && lost === 0 && problems.length === 0 ? 'Repaired' : 'Not repaired';
}

/** Without `check`, the repair is found only at the end. */
export const boundOf = ({ fixedMs, endMs }: Pick<Debriefing, 'fixedMs' | 'endMs'>): string =>
  fixedMs === endMs ? 'at most ' : '';

export function headline(debriefing: Debriefing): string {
  const { fixedMs, problems = [], restarts = 0 } = debriefing;
  const lost = lostAtEnd(debriefing);
  const { allowed = 0, hasUnread } = debriefing.lost.at(-1) ?? {};
  const data = lossText(lost, hasUnread);
  const apart = allowed === 0 ? '' : `, apart from ${count(allowed)} since the last intact backup`;
  const why = problems.length === 0 ? '' : `: ${problems.map(({ text }) => text).join('. ')}`;
  const repair = repairOf(debriefing);
  const result =
    fixedMs === undefined || repair === 'Perhaps repaired'
      ? repair
      : `Repaired after ${boundOf(debriefing)}${duration(fixedMs)}${why && ', but broken again'}`;
  const attempt =
    restarts === 0 ? '' : ` This counts only attempt ${restarts + 1}, after \`restart\`.`;
  return `${result}${why}. ${data}${apart}.${attempt}`;
}

/** Names of the members that did not run, with the times. */
export function stopped({ states, endMs }: Pick<Debriefing, 'states' | 'endMs'>) {
  const byName = states.toSorted((a, b) => a.member.localeCompare(b.member));
  return [...Map.groupBy(byName, ({ member }) => member)].map(([member, changed]) => ({
    member,
    spans: changed.flatMap(({ t, state }, index): Period[] =>
      state === 'running' ? [] : [{ fromMs: t, toMs: changed[index + 1]?.t ?? endMs }],
    ),
  }));
}

function lossText(lost: number | undefined, hasUnread: boolean | undefined): string {
  if (lost === undefined) return 'No member can be read, so the data may be lost';
  if (lost === 0) return 'No acknowledged write was lost';
  return `${count(lost)} acknowledged writes ${hasUnread ? 'are' : 'were'} ${fateText(hasUnread)}`;
}
