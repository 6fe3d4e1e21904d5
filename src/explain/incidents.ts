import { byStart, joined, lengthOf, totalMs, type Span } from '../facts/span.ts';
import { formatDuration } from '../lib/duration.ts';
import { listed } from '../lib/listed.ts';
import { findingsOf } from './causes.ts';
import type { Place } from './events.ts';
import type { Facts } from './facts.ts';
import type { Cause, Finding } from './finding.ts';
import { logOf } from './logs.ts';
import { type Burst, bursts, highest, spanIndex } from './span-index.ts';
import { type Symptom, symptomKinds, symptomsOf } from './symptoms.ts';

/** Its texts are sentences without their last full stop. */
export interface Incident extends Span {
  /** Null if the logs do not show it. */
  readonly cause: Cause | null;
  /** The names of the members where the cause lies. */
  readonly members: readonly string[];
  /** Incidents with the same value are told once. */
  readonly pattern: string;
  /** How long the cluster had no leader. */
  readonly noLeaderMs: number;
  readonly headline: string;
  readonly why: string;
  readonly evidence: readonly Place[];
  readonly remedy: string;
}

/** Each cause with its symptoms, and the symptoms that have none. */
export function incidentsOf(facts: Facts): Incident[] {
  const findings = findingsOf(facts);
  const findingsAt = spanIndex(findings);
  const byCause = Map.groupBy(symptomsOf(facts), (symptom) =>
    findingsAt(symptom.startMs - aftermathMs, symptom.endMs + slackMs).find((finding) =>
      explains(finding, symptom, facts),
    ),
  );
  return [
    ...findings.map((finding) => withCause(finding, byCause.get(finding) ?? [], facts)),
    ...bursts((byCause.get(undefined) ?? []).map(beginning), aftermathMs).map((burst) =>
      withoutCause(burst, facts),
    ),
  ].toSorted(byStart);
}

/** The beginning of a cause is an estimate, and clocks differ. */
const slackMs = 3000;
/** After a cause has ended, links reconnect and the member catches up. */
const aftermathMs = 10_000;

/** With these, a member is out of the cluster. */
const absences: ReadonlySet<Cause> = new Set([
  'full-disk',
  'damaged-data',
  'stopped',
  'crash',
  'certificates',
  'frozen',
  'cut-link',
]);

function explains(finding: Finding, symptom: Symptom, facts: Facts): boolean {
  const { cause, members, startMs, endMs } = finding;
  if (cause === 'clocks' || members.length === 0) return false;
  const isOwn = members.some((id) => id === symptom.member || id === symptom.witness);
  const beginsWithIt = symptom.startMs >= startMs - slackMs;
  const isAbsence = absences.has(cause);
  switch (symptom.kind) {
    case 'no-leader':
      if (isOwn) return beginsWithIt && symptom.startMs <= endMs;
      return isAbsence && (tookQuorum(finding, symptom) || returnsWith(finding, symptom, facts));
    case 'slow':
      // A member may be down for days, while others are slow for reasons of their own.
      if (
        !isOwn &&
        isAbsence &&
        !isNear(symptom.startMs, startMs) &&
        !isNear(symptom.startMs, endMs)
      )
        return false;
      return symptom.startMs >= startMs - aftermathMs && symptom.endMs <= endMs + 6 * aftermathMs;
    case 'restart':
      return false;
    default:
      return (
        isOwn &&
        (isAbsence || symptom.kind === 'lost-leader') &&
        symptom.startMs >= startMs - aftermathMs
      );
  }
}

const isNear = (oneMs: number, otherMs: number): boolean =>
  Math.abs(oneMs - otherMs) <= aftermathMs;

/** The leader was lost with a follower, and the cluster had none for much longer than an election takes. */
const tookQuorum = (finding: Finding, symptom: Symptom): boolean =>
  Math.abs(symptom.startMs - finding.startMs) <= slackMs &&
  lengthOf(symptom) >= Math.max(slackMs, Math.min(aftermathMs, lengthOf(finding) - slackMs));

/** Without pre-vote, a member that has called elections alone deposes the leader when it returns. */
const returnsWith = (
  { cause, members, startMs, endMs }: Finding,
  symptom: Symptom,
  facts: Facts,
): boolean =>
  (cause === 'cut-link' || cause === 'certificates') &&
  isNear(symptom.startMs, endMs) &&
  symptom.isDeposition === true &&
  members.some((id) => logOf(facts, id)?.find('campaign', startMs, symptom.endMs).length);

const mostEvidence = 3;

function placesOf(evidence: readonly Place[]): Place[] {
  const distinct = new Map(
    evidence.map(({ source, line }) => [`${source}:${line}`, { source, line }]),
  );
  // One line of each log comes first.
  const bySource = [...Map.groupBy(distinct.values(), ({ source }) => source).values()];
  const firsts = bySource.flatMap((own) => own.slice(0, 1));
  return [...firsts, ...bySource.flatMap((own) => own.slice(1, mostEvidence))].slice(
    0,
    mostEvidence,
  );
}

const noLeaderMsOf = (symptoms: readonly Symptom[]): number =>
  Math.round(totalMs(joined(symptoms.filter(({ kind }) => kind === 'no-leader'))));

function noLeaderText(symptoms: readonly Symptom[]): string {
  const lasted = formatDuration(noLeaderMsOf(symptoms));
  return symptoms.some(({ isOpen }) => isOpen)
    ? `No leader for the last ${lasted} of the logs`
    : `No leader for ${lasted}`;
}

function withCause(finding: Finding, symptoms: readonly Symptom[], facts: Facts): Incident {
  const { cause, what, why, remedy } = finding;
  const members = finding.members.map(facts.nameOf).toSorted();
  const failovers = symptoms.filter(({ kind }) => kind === 'no-leader');
  const hasLed =
    finding.members.length === 1 && failovers.some(({ member }) => member === finding.members[0]);
  const subject = members.length === 0 ? '' : `${listed(members)}${hasLed ? ' (leader)' : ''} `;
  return {
    cause,
    members,
    pattern: `${cause} ${members.join()} ${remedy}`,
    startMs: finding.startMs,
    endMs: failovers.reduce((latestMs, { endMs }) => Math.max(latestMs, endMs), finding.endMs),
    noLeaderMs: noLeaderMsOf(symptoms),
    headline: `${failovers.length > 0 ? `${noLeaderText(symptoms)}. ` : ''}${subject}${what}`,
    why,
    evidence: placesOf([...finding.evidence, ...failovers.flatMap(({ evidence }) => evidence)]),
    remedy,
  };
}

/** Symptoms belong together if they begin together: one that lasts for days must not swallow the others. */
const beginning = (symptom: Symptom): Span & { readonly symptom: Symptom } => ({
  symptom,
  startMs: symptom.startMs,
  endMs:
    symptom.kind === 'slow' || symptom.kind === 'no-leader'
      ? Math.min(symptom.endMs, symptom.startMs + 600_000)
      : symptom.startMs,
});

function withoutCause(
  { parts, startMs }: Burst<{ readonly symptom: Symptom } & Span>,
  facts: Facts,
): Incident {
  const symptoms = parts.map(({ symptom }) => symptom);
  const { kind } = highest(parts, ({ symptom }) => -symptomKinds.indexOf(symptom.kind)).symptom;
  const worst = symptoms.filter((symptom) => symptom.kind === kind);
  const ids = [...new Set(worst.flatMap(({ member }) => member ?? []))];
  const names = ids.map(facts.nameOf).toSorted();
  const isAll = ids.length > 1 && ids.length >= Math.max(facts.members.length, facts.urls.size);
  const who = isAll ? 'all members' : listed(names);
  const lasted = formatDuration(totalMs(joined(worst)));
  const unlogged = ids.filter((id) => !logOf(facts, id)).map(facts.nameOf);
  const headlines: Record<Symptom['kind'], string> = {
    'no-leader': `${noLeaderText(worst)}${ids.length > 0 ? `, after ${listed(names)} had led` : ''}`,
    restart: `${listed(names)} went down or restarted`,
    'lost-leader': `${listed(names)} knew no leader for ${lasted}`,
    unreachable: `${listed(names)} could not be reached for ${lasted}`,
    slow: `Requests were slow on ${who} for ${lasted}`,
  };
  return {
    cause: null,
    members: [],
    pattern: `${kind} ${kind === 'no-leader' || kind === 'slow' ? '' : names.join()}`,
    startMs,
    endMs: highest(parts, ({ symptom }) => symptom.endMs).symptom.endMs,
    noLeaderMs: noLeaderMsOf(symptoms),
    headline: `${headlines[kind]}. The logs do not show why`,
    why: suspects[kind],
    evidence: placesOf([...worst, ...symptoms].flatMap(({ evidence }) => evidence)),
    remedy: unlogged.length > 0 ? `Add the log of ${listed(unlogged)}` : whatWouldTell[kind],
  };
}

const suspects: Record<Symptom['kind'], string> = {
  'no-leader': 'The disk of the leader, its CPU or the network can cause an election',
  restart: 'These lines have neither a signal nor a fatal error, and no peer saw it crash',
  'lost-leader': 'It was cut off, or too few members were running',
  unreachable: 'From one end, a cut link looks like a member that is frozen or down',
  slow: 'A slow disk, too little CPU, a paused process and a slow network all look like this',
};

const byDiagnose =
  'Metrics of disk, CPU and network would tell. If it happens again, run `drill diagnose`';

const whatWouldTell: Record<Symptom['kind'], string> = {
  'no-leader': byDiagnose,
  restart: 'The log of its host, or the events of its pod, would tell',
  'lost-leader': 'The logs of all members for that time would tell',
  unreachable: 'The log of its host would tell, or the logs of all members for that time',
  slow: byDiagnose,
};
