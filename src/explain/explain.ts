import { type RepairFile, replaceCommands } from '../diagnosis/down/repair-commands.ts';
import { byStart, type Span } from '../facts/span.ts';
import { DrillError } from '../lib/errors.ts';
import { amount } from '../lib/format.ts';
import { listed } from '../lib/listed.ts';
import { rebuildWith } from './causes/damaged-data.ts';
import { type Gap, gapsOf } from './coverage.ts';
import { factsOf } from './facts.ts';
import { type Incident, incidentsOf } from './incidents.ts';
import { type Asked, coveredBy, shorterLogs } from './missing-time.ts';
import { gatherLogs, unknownMember } from './read/gather-logs.ts';
import type { ReadSource } from './read/read-source.ts';
import { utc, wallText, type Zone } from './read/times.ts';
import { type Happening, timelineOf } from './timeline.ts';

/** What happened according to some logs. It spans the time that they cover, as far as it was asked for. */
export interface Explanation extends Span {
  readonly members: readonly (Span & {
    readonly name: string;
    readonly versions: readonly string[];
  })[];
  /** In which times are shown. Undefined if they are as in the logs, which name none. */
  readonly zone: Zone | undefined;
  readonly etcdLines: number;
  readonly unreadLines: number;
  readonly incidents: readonly Incident[];
  readonly timeline: readonly Happening[];
  readonly gaps: readonly Gap[];
  /** What drill has assumed or left out. */
  readonly notes: readonly string[];
}

export interface Question extends Asked {
  readonly zone?: Zone | undefined;
  /** With it, remedies have whole commands. */
  readonly repairFile?: RepairFile | undefined;
}

/** Throws a `DrillError` if there is no line of etcd. */
export function explain(all: readonly ReadSource[], question: Question = {}): Explanation {
  const sources = all.filter(({ etcdLines }) => etcdLines > 0);
  const unreadLines = all.reduce((sum, source) => sum + source.unreadLines, 0);
  if (sources.length === 0) throw withoutEtcd(all, unreadLines);
  const local = sources.filter(({ lacks }) => lacks.zone);
  const zoned = sources.filter(({ lacks }) => !lacks.zone);
  const comparable = [zoned, ...local.map((source) => [source])].filter(
    (group) => group.length > 0,
  );
  const parts = comparable.map((group) => factsOf(gatherLogs(group)));
  const {
    sinceMs = -Infinity,
    untilMs = Infinity,
    zone = local.length > 0 ? undefined : utc,
  } = question;
  const asked = <T extends Span>(spans: readonly T[]): T[] =>
    spans.filter(({ startMs, endMs }) => endMs >= sinceMs && startMs <= untilMs).toSorted(byStart);
  const logs = parts.flatMap((facts) => facts.members);
  const members = logs
    .filter(({ id }) => id !== unknownMember || logs.length === 1)
    .map((log) => ({ name: log.name, versions: log.versions, ...coveredBy(log) }));
  const [firstMs, lastMs] = [
    Math.min(...members.map(({ startMs }) => startMs)),
    Math.max(...members.map(({ endMs }) => endMs)),
  ];
  const isOutside = sinceMs > lastMs || untilMs < firstMs;
  const [only, another] = parts;
  const shown = (atMs: number): string => wallText(atMs, zone ?? utc);
  const gaps = only && !another ? gapsOf(only, question, shown) : [unknownZone(local)];
  if (isOutside && gaps.length === 0)
    gaps.push({
      code: 'missing-time',
      text: 'The logs have no line from the time that was asked for',
    });
  const whole = isOutside
    ? { startMs: firstMs, endMs: lastMs }
    : { startMs: Math.max(sinceMs, firstMs), endMs: Math.min(untilMs, lastMs) };
  const isMixed = logs.some(({ id }) => id === unknownMember);
  return {
    ...whole,
    members,
    zone,
    etcdLines: sources.reduce((sum, source) => sum + source.etcdLines, 0),
    unreadLines,
    incidents: asked(parts.flatMap(incidentsOf)).map((each) => withCommands(each, question)),
    timeline: asked(parts.flatMap(timelineOf)),
    gaps,
    notes: [...notesOn(all, isMixed), ...(gaps.length > 0 ? [] : shorterLogs(logs, whole, shown))],
  };
}

function withCommands(incident: Incident, { repairFile }: Question): Incident {
  const [member] = incident.members;
  if (incident.cause !== 'damaged-data' || member === undefined || !repairFile) return incident;
  return { ...incident, remedy: rebuildWith(replaceCommands(member, repairFile)) };
}

/** The first few. */
function namesOf(sources: readonly ReadSource[]): string {
  const names = sources.map(({ name }) => name);
  return listed(names.length > 4 ? [...names.slice(0, 3), `${names.length - 3} more`] : names);
}

const withoutEtcd = (sources: readonly ReadSource[], lines: number): DrillError =>
  new DrillError(
    `Found no line of etcd with a time among the ${amount(lines, 'line')} of ${namesOf(sources)}. Name the logs of the members, as \`journalctl -u etcd\`, \`docker logs\` or \`kubectl logs\` print them.`,
  );

const unknownZone = (local: readonly ReadSource[]): Gap => ({
  code: 'unknown-zone',
  text: `The times in ${namesOf(local)} have no zone, so each of these files was read alone. To compare them, run again with \`--zone\`, such as \`--zone UTC\``,
});

function notesOn(sources: readonly ReadSource[], isMixed: boolean): string[] {
  const foreign = sources.filter(
    ({ etcdLines, unreadLines }) => etcdLines === 0 && unreadLines > 0,
  );
  const undated = sources.filter(({ lacks }) => lacks.year);
  return [
    ...(foreign.length > 0 ? [`There is no line of etcd in ${namesOf(foreign)}`] : []),
    ...(undated.length > 0
      ? [
          `The times in ${namesOf(undated)} have no year, and count as within the last twelve months`,
        ]
      : []),
    ...(isMixed
      ? [
          'Members are mixed without a prefix, and many lines do not say whose they are. A file for each member tells more',
        ]
      : []),
  ];
}

/** Incidents that repeat one cause on one member, in the order of their first time. */
export function repeated(
  incidents: readonly Incident[],
): { readonly worst: Incident; readonly all: readonly Incident[] }[] {
  const weight = ({ noLeaderMs, startMs, endMs }: Incident): number =>
    1000 * noLeaderMs + endMs - startMs;
  return [...Map.groupBy(incidents, ({ pattern }) => pattern).values()].map((all) => ({
    worst: all.reduce((worst, each) => (weight(each) > weight(worst) ? each : worst)),
    all,
  }));
}
