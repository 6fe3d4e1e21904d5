import { electionsOf, wasAskedFor } from '../../facts/elections.ts';
import type { Fault } from '../../facts/faults.ts';
import { mayHaveUndoneMore } from '../../facts/objects.ts';
import { probesOf } from '../../facts/probes.ts';
import { recoveriesOf, recoveryParts, recoveryTimeMs, serviceAfter } from '../../facts/steps.ts';
import { stopsBeside } from '../../facts/stops.ts';
import { lengthOf } from '../../facts/span.ts';
import { listed } from '../../lib/listed.ts';
import { eventsOf, observed, type RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Measurement, Verdict } from '../../record/verdict.ts';
import { amount, count, duration, sentenceCase } from '../../lib/format.ts';
import type { ActivitySinceFault } from './activity.ts';
import { type Changes, changesOf, stepsText } from './changes.ts';
import { type Checks, failuresOf } from './checks.ts';
import { membershipOf } from './membership.ts';
import { lostByKill, type RunOutcome } from './outcome.ts';
import { isAboutApplication, isOnlyMeasured } from './probes.ts';
import type { RepairSummary } from './repair.ts';
import { representative } from './key-figures.ts';

const mostPhases = 3;

export interface HeadlineFacts extends Changes {
  readonly outcome: RunOutcome;
  readonly checks: Checks;
  readonly durationMs: number;
  readonly repair: RepairSummary | null;
  readonly activity: Omit<ActivitySinceFault, 'acknowledgedWrites'>;
}

/** What the drill did, what happened, and the result, which comes first if the run did not pass. */
export function headlineOf(facts: HeadlineFacts): string {
  const { run, repair } = facts;
  const members = eventsOf(run, 'cluster.started').flatMap((started) => started.members);
  const names = [...members, ...probesOf(run), ...observed(run, 'client')];
  return (repair === null ? ofDrill(facts) : ofRepair(facts, repair))
    .flatMap((one) => (one ? [sentenceCase(withFullStop(one), names)] : []))
    .join(' ');
}

/** What a repair did, and what its checks found. */
function ofRepair(facts: HeadlineFacts, { outage, wasDown }: RepairSummary): string[] {
  const { outcome, checks, steps } = facts;
  const done = stepsText(steps.filter((step) => step.outcome === 'done'));
  const lasted =
    done && outage?.isOver && !wasDown ? `, with an outage of ${duration(lengthOf(outage))}` : '';
  const story = [done + lasted, ...checks.own.slice(-1).map(({ summary }) => summary)];
  return outcome.kind === 'held' ? story : [resultOf(facts), ...story];
}

function ofDrill(facts: HeadlineFacts): (string | null | undefined)[] {
  const { run, outcome } = facts;
  const { earlierStall } = facts.activity;
  const probes = probesOf(run);
  const effects = consequences(facts);
  const story = [
    restartedParts(run),
    endedServices(facts),
    changesOf(facts),
    membershipOf(run),
    effects && probes.length > 0 ? `in etcd, ${effects}` : effects,
    earlierStall && `before the fault, writes stopped for ${duration(lengthOf(earlierStall))}`,
  ];
  const result = resultOf(facts);
  return outcome.kind === 'held'
    ? [...ofApplication(facts), ...story, result]
    : [...withApplication(result, facts), failureBefore(facts), ...story];
}

/** The parts of a control plane that ended, which its kubelet starts again. */
function restartedParts(run: RecordedRun): string | undefined {
  const byHost = Map.groupBy(observed(run, 'part-restarted'), ({ host }) => host);
  const told = [...byHost].map(
    ([host, own]) => `${listed(own.map(({ part }) => part))} on ${host}`,
  );
  return told.length === 0 ? undefined : `these parts of Kubernetes restarted: ${told.join('; ')}`;
}

/** A probe that succeeds in another service does not show these. */
function endedServices({ run, checks }: HeadlineFacts): string | undefined {
  const isJudged = failuresOf(checks.open).some(
    ({ assertion }) => assertion === 'services-running',
  );
  const ended = observed(run, 'client-ended').filter(
    ({ exitCode }) => exitCode === undefined || !isJudged,
  );
  const told = ended.map(({ name, exitCode }) =>
    exitCode === undefined
      ? `${name} restarted`
      : `${name} exited with ${exitCode} and stayed down`,
  );
  return told.length === 0 ? undefined : told.join('; ');
}

const mostOfApplication = 5;

/** What the checks of the application found, failures first. */
const ofApplication = ({ checks }: HeadlineFacts): string[] =>
  [...failuresOf(checks.open), ...checks.own]
    .filter((verdict) => verdict.status !== 'not-exercised' || isOnlyMeasured(verdict))
    .filter(isAboutApplication)
    .slice(0, mostOfApplication)
    .map(({ summary }) => summary);

/** The result of a run that did not pass, beside the checks of the application, none of which is told twice. */
function withApplication(result: string, facts: HeadlineFacts): string[] {
  const failures = failuresOf(facts.checks.open);
  if (!failures.some(isAboutApplication)) return [result, ...ofApplication(facts)];
  if (facts.outcome.kind !== 'violated') return [result];
  const ofEtcd = failures.filter((verdict) => !isAboutApplication(verdict));
  const more = ofEtcd.length === 0 ? [] : [`${amount(ofEtcd.length, 'check')} of etcd failed`];
  return [...ofApplication(facts), ...more];
}

/** What had failed in a run that ended for another reason. */
const failureBefore = ({ outcome: { kind }, checks }: HeadlineFacts): string | undefined =>
  kind === 'violated' ? undefined : failuresOf(checks.open)[0]?.summary;

const withFullStop = (text: string): string => (/[.!?]$/.test(text) ? text : `${text}.`);

function consequences({ run, faults, checks, activity }: HeadlineFacts): string | undefined {
  const verdicts = [...checks.open, ...checks.own, ...checks.general];
  const active = faults.filter((fault) => fault.state !== 'injecting');
  if (active[0]?.proof === 'unproved') return undefined;
  const parts = [
    elections(run, active, verdicts, activity),
    ...fullService(run),
    recovery(verdicts, activity),
    ...losses(run, verdicts, checks.open[0]),
  ];
  return listed(parts.filter((part) => part !== undefined)) || undefined;
}

/** The time of an election counts from the last fault of the leader, or else the last of all, unless a check knows it better. */
function elections(
  run: RecordedRun,
  faults: readonly Fault[],
  verdicts: readonly Verdict[],
  { longestWriteGap }: HeadlineFacts['activity'],
): string | undefined {
  const measured = representative(verdicts).find(({ name }) => name === 'election.time');
  // Only `elects` knows when an election became due, and it may have measured an earlier one.
  const loadMs = eventsOf(run, 'load.started')[0]?.t;
  const isOnlyOne = electionsOf(run).filter(({ t }) => t >= (loadMs ?? 0)).length === 1;
  // Some come between two faults, with a revert, or after a kill that the headline also names.
  const [stop] = stopsBeside(run, faults);
  const sinceMs = Math.min(faults[0]?.injectingMs ?? Infinity, stop?.t ?? Infinity);
  const all = electionsOf(run).filter(({ t }) => t >= sinceMs);
  const under = all.flatMap((election) => {
    const { t } = election;
    const active = faults.filter(({ injectingMs, endMs }) => injectingMs <= t && t <= endMs);
    const fault =
      active.findLast(({ targets, leader }) => targets.includes(leader ?? '')) ?? active.at(-1);
    return fault === undefined ? [] : [{ election, fault }];
  });
  const [first] = under;
  if (first === undefined) return undefined;
  if (all.length > 1) {
    // The headline also tells of earlier upgrades and recoveries.
    const changed = eventsOf(run, 'member.state').find(
      ({ t }) => t >= (loadMs ?? sinceMs) && t < sinceMs,
    );
    return `there were ${electionsOf(run).filter(({ t }) => t >= (changed?.t ?? sinceMs)).length} elections`;
  }
  const { election, fault } = first;
  const { member } = election;
  if (wasAskedFor(run, election)) return `leadership was transferred to ${member}`;
  const verb = member === fault.leader ? 'was elected again' : 'took over as leader';
  if (!isOnlyOne || measured === undefined) return `${member} ${verb}`;
  const took = electionTime(measured, longestWriteGap);
  return `${member} ${verb} ${measured.isAfterQuorum ? `${took} after the quorum returned` : `in ${took}`}`;
}

function electionTime(
  { value, bound = 0, isLowerBound, isUpperBound }: Measurement,
  longestWriteGap: ActivitySinceFault['longestWriteGap'],
): string {
  if (isLowerBound) return `at least ${duration(value)}`;
  // One in time counts from the earliest moment at which it may have begun, which can be before the last write.
  const beganEarly = longestWriteGap && lengthOf(longestWriteGap) < value && value <= bound;
  return isUpperBound || beganEarly ? `at most ${duration(value)}` : duration(value);
}

/** Includes the longest phases, which show where the time went. */
function fullService(run: RecordedRun): string[] {
  const all = recoveriesOf(run);
  const recoveries = all.filter(({ outcome, isUnseen }) => outcome === 'done' && !isUnseen);
  return recoveries.map((each) => {
    const longest = recoveryParts(each)
      .filter(({ tookMs }) => tookMs > 0)
      .toSorted((a, b) => b.tookMs - a.tookMs)
      .slice(0, mostPhases)
      .map(({ name, tookMs }) => `${name} ${duration(tookMs)}`);
    const which = all.length === 1 ? '' : ` with “${each.title}”`;
    const took = duration(recoveryTimeMs(each));
    return `${serviceAfter(run, each)} was back after ${took}${which} (${longest.join(', ')})`;
  });
}

function recovery(
  verdicts: readonly Verdict[],
  { longestWriteGap }: HeadlineFacts['activity'],
): string | undefined {
  const failures = verdicts.flatMap((one) => (one.status === 'violated' ? one.violations : []));
  if (failures.some(({ writesNeverResumed }) => writesNeverResumed)) return undefined;
  if (longestWriteGap?.isCutShort) return undefined;
  const told = (wanted: string) =>
    representative(verdicts).find(({ name }) => name === wanted)?.value;
  const afterRevert = told('rto.cluster.after-heal');
  const otherMs = measurement(verdicts, 'outage') ?? 0;
  if (afterRevert !== undefined)
    return `writes resumed ${duration(afterRevert)} after the revert${otherMs > afterRevert ? `, but stopped for ${duration(otherMs)} at another time` : ''}`;
  const rto = told('rto.cluster');
  if (rto === undefined) return undefined;
  // Planned steps beside the fault may stop them for longer.
  const longestMs = Math.max(rto, longestWriteGap ? lengthOf(longestWriteGap) : 0);
  return `writes stopped for at most ${duration(longestMs)}`;
}

/** Lost writes, apart from those of the check with which the result begins. */
function losses(run: RecordedRun, verdicts: readonly Verdict[], first: Verdict | undefined) {
  const inCuts = representative(verdicts).find(({ name }) => name === 'power-cuts.lost');
  const areCutsTold = inCuts !== undefined && first?.measurements.includes(inCuts);
  const atLeast = inCuts?.isLowerBound ? 'at least ' : '';
  const isTold = first?.measurements.some(
    ({ name, isInSummary }) => name === 'rpo.writes' && isInSummary,
  );
  return [
    isTold ? undefined : loss(run, verdicts),
    inCuts === undefined || areCutsTold
      ? undefined
      : `power cuts lost ${atLeast}${amount(inCuts.value, 'acknowledged write')}`,
  ];
}

function loss(run: RecordedRun, verdicts: readonly Verdict[]): string | undefined {
  const lost = measurement(verdicts, 'rpo.writes');
  if (lost === undefined) return undefined;
  if (lost === 0) return 'no acknowledged write was lost';
  return `${mayHaveUndoneMore(run) ? 'at least ' : ''}${count(lost)} acknowledged ${lost === 1 ? 'write was' : 'writes were'} lost`;
}

const measurement = (verdicts: readonly Verdict[], name: string): number | undefined =>
  verdicts.flatMap((verdict) => verdict.measurements).find((m) => m.name === name)?.value;

/** Why the run ended as it did, in one or two sentences. */
function resultOf({ outcome, checks: sorted, steps, durationMs }: HeadlineFacts): string {
  const [reason = 'the reason was not recorded'] = outcome.reasons;
  const step = steps.findLast((one) => one.outcome !== 'done')?.name;
  const where = step === undefined ? '' : ` in “${step}”`;
  switch (outcome.kind) {
    case 'held':
      return passed([...sorted.own, ...sorted.general]);
    case 'violated':
      return firstOf(sorted.open, 'violated', 'failed') ?? reason;
    case 'inconclusive':
      // What ended a run early is also why checks lack evidence.
      return outcome.reasons[0] ?? firstOf(sorted.open, 'inconclusive', 'inconclusive') ?? reason;
    case 'error':
      return steps.length === 0
        ? `the run did not start: ${reason}`
        : `the run stopped${where}: ${reason}`;
    case 'interrupted':
      return `the run was interrupted${where} after ${duration(durationMs)}`;
    case 'unhealed':
      return `cleanup failed: ${reason}`;
    case 'died':
      return `drill was killed${where} after ${duration(durationMs)}, so ${lostByKill([...sorted.open, ...sorted.own, ...sorted.general])}`;
  }
}

function passed(verdicts: readonly Verdict[]): string {
  const skipped = verdicts.filter(({ status }) => status === 'not-exercised').length;
  const held = verdicts.length - skipped;
  if (held === 0) return 'no check ran';
  if (skipped > 0)
    return `${amount(held, 'check')} passed and ${count(skipped)} ${skipped === 1 ? 'was' : 'were'} skipped`;
  return held === 1 ? 'the only check passed' : `all ${amount(held, 'check')} passed`;
}

/** What the first check of this status found, and how many more there are. */
function firstOf(
  verdicts: readonly Verdict[],
  status: Verdict['status'],
  word: string,
): string | undefined {
  const [found, ...more] = verdicts.filter((verdict) => verdict.status === status);
  if (found === undefined) return undefined;
  if (more.length === 0) return found.summary;
  const be = more.length === 1 ? 'is' : 'are';
  const verb = status === 'violated' ? word : `${be} ${word}`;
  return `${found.summary.replace(/\.$/, '')}; ${amount(more.length, 'more check')} ${verb}`;
}
