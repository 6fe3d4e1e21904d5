import { z } from 'zod';
import { votersAt } from '../facts/cluster.ts';
import { electionsOf, wasAskedFor } from '../facts/elections.ts';
import { faultsOf, spanOf } from '../facts/faults.ts';
import { stopsByDrill } from '../facts/hindrances.ts';
import { isCompaction, isServed, whyRejected } from '../facts/is-served.ts';
import { lasting, lengthOf, overlapMs, overlaps } from '../facts/span.ts';
import { segmentAt } from '../facts/timeline.ts';
import { isOutOfSpace } from '../facts/writes.ts';
import { formatDuration } from '../lib/duration.ts';
import { amount } from '../lib/format.ts';
import { acknowledgedWrite, type Operation } from '../record/history/operation.ts';
import { eventsOf, observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import type { Measurement } from '../record/verdict.ts';
import { defineCheck, durationOption, type Findings, measurement } from './assertion.ts';
import { type Defragmentation, defragmentations } from './evidence/defragmentations.ts';
import { settlesWithinMs } from './time/timeouts.ts';

const options = z.strictObject({ others: durationOption });

/**
 * While one member is defragmented, requests to the other members take at most `others`, and each of these members
 * serves 99 in 100. How long clients of the member itself wait is only measured: etcd does not answer there.
 * Requests that renew a lease or ask for its time count for the leader, to which members forward them.
 * Inconclusive if another member got no requests meanwhile, could not be reached, or was mostly being defragmented, too,
 * and if a fault, a stopped member or an earlier election may explain a slow answer.
 */
export const defragmentsAlone = defineCheck(
  'defragments-alone',
  'Only clients of the member being defragmented have to wait',
  judge,
  options,
);

/** The operations under way during a defragmentation, by the member that they were asked of. */
interface Meanwhile {
  readonly done: Defragmentation;
  readonly byMember: Map<string, Asked>;
  /** How many found no connection. */
  readonly unsent: Map<string, number>;
}

interface Answers {
  requests: number;
  /** How many the member could not serve, unless its own defragmentation explains that. */
  refused: number;
  /** The longest time. */
  tookMs: number;
}

interface Asked extends Answers {
  /** The longest time that one had already waited when the defragmentation began. */
  waitedMs: number;
  /** Why settings or permissions rejected requests, which takes no time. */
  readonly rejected: string[];
  /** Those sent after the first write that was acknowledged in time. Earlier slowness does not explain them. */
  sincePrompt?: Answers & { readonly fromMs: number };
}

function judge(run: RecordedRun, { others: boundMs }: z.output<typeof options>): Findings {
  const all = defragmentations(run);
  // etcd goes on after its client has given up.
  const unended = observed(run, 'defragmented').filter(
    ({ error, durationMs, isTimeout }) =>
      error !== undefined && (durationMs > boundMs || isTimeout),
  );
  const unknown = unended.map(
    ({ member, durationMs, error }) =>
      `The defragmentation of ${member} had not ended after ${formatDuration(durationMs)}: ${error}`,
  );
  if (all.length === 0)
    return unknown.length > 0 ? { gaps: unknown } : { skipped: 'No defragmentation was recorded' };
  // Until one of its later defragmentations has ended.
  const mayBeBusy = (member: string, { endMs }: Defragmentation): boolean => {
    const lastStartOf = (some: readonly Pick<Defragmentation, 'member' | 'startMs'>[]): number =>
      Math.max(
        ...some.flatMap((own) => (own.member === member && own.startMs < endMs ? own.startMs : [])),
      );
    return (
      lastStartOf(unended.map((each) => ({ ...each, startMs: each.startedMs }))) > lastStartOf(all)
    );
  };
  const looked = askedDuring(run, all, boundMs);
  const members = looked.flatMap(({ done, byMember, unsent }) =>
    votersAt(run, done.startMs)
      .filter((member) => member !== done.member)
      .filter((member) => !mayBeBusy(member, done))
      .map((member) => ({
        done,
        member,
        unsent: unsent.get(member) ?? 0,
        ...byMember.get(member),
      })),
  );
  const measurements = looked.flatMap(costs);
  if (members.length + unknown.length === 0)
    return { skipped: 'The cluster has only one member', measurements };
  const isBad = ({ tookMs = 0, refused = 0, requests = 0 }: Partial<Answers>): boolean =>
    tookMs > boundMs || refused > requests / 100;
  const troubled = members.filter(isBad).map((each) => {
    const { done, tookMs = 0, waitedMs = 0, sincePrompt = {} } = each;
    const cause = disturbance(run, done, tookMs);
    if (cause !== undefined) return { ...each, cause: `"${cause}" may explain that` };
    if (waitedMs <= boundMs) return { ...each, cause };
    if (isBad({ ...sincePrompt, requests: each.requests ?? 0 }))
      return { ...each, ...sincePrompt, cause };
    return { ...each, cause: 'it was already slow before' };
  });
  const blamed = troubled.filter(({ cause }) => cause === undefined);
  const slow = blamed.filter(({ tookMs = 0 }) => tookMs > boundMs);
  const refusing = blamed.filter((each) => !slow.includes(each));
  const unasked = members.filter(
    ({ requests = 0, unsent }) => requests === 0 || unsent > requests / 100,
  );
  const busy = members.filter(({ done, member }) =>
    all.some((own) => own.member === member && coversMost(own, done)),
  );
  const worstMs = Math.max(0, ...members.map(({ tookMs = 0 }) => tookMs));
  return {
    violations: [
      ...slow.map(({ done, member, tookMs = 0 }) => ({
        message: `${member} took ${formatDuration(tookMs)} to answer while ${done.member} was defragmented (limit ${formatDuration(boundMs)})`,
        moments: [startOf(done)],
        unlessStalled: {
          fromMs: done.startMs - tookMs,
          toMs: done.endMs + tookMs,
          forMs: tookMs - boundMs,
        },
      })),
      ...refusing.map(({ done, member, refused, requests = 0 }) => ({
        message: `${member} could not serve ${refused} of ${amount(requests, 'request')} while ${done.member} was defragmented`,
        moments: [startOf(done)],
        unlessStalled: { fromMs: done.startMs, toMs: done.endMs, forMs: boundMs },
      })),
    ],
    gaps: [
      ...unknown,
      ...troubled.map(
        ({ done, member, cause }) =>
          cause !== undefined &&
          `${member} served badly while ${done.member} was defragmented, but ${cause}`,
      ),
      ...members.map(
        ({ rejected = [], requests = 0 }) =>
          rejected.length > requests / 100 &&
          `The cluster does not allow this load: ${rejected[0]}`,
      ),
      ...busy.map(({ done, member }) => `${member} was defragmented together with ${done.member}`),
      ...unasked.map(
        ({ done, member, requests, unsent }) =>
          `${member} ${requests ? `could not be reached by ${amount(unsent, 'request')}` : 'got no requests'} while ${done.member} was defragmented`,
      ),
    ],
    counts: { defragmented: all.length },
    measurements,
    held: `Other members answered within ${formatDuration(worstMs)} (limit ${formatDuration(boundMs)})`,
  };
}

/** A fault, stop or change of leader around a defragmentation. Even a fault on the member itself may slow down the quorum. */
function disturbance(
  run: RecordedRun,
  done: Defragmentation,
  aroundMs: number,
): string | undefined {
  const faults = faultsOf(run)
    .filter(({ traits }) => !traits.has('skews-clock'))
    .map((fault) => ({ title: fault.title, ...spanOf(fault) }));
  // Elections and membership changes can drop writes. An unplanned election after the start is no excuse,
  // because the defragmentation may have caused it.
  const changes = [
    ...electionsOf(run)
      .filter((election) => election.t <= done.startMs || wasAskedFor(run, election))
      .map(({ t, member }) => ({ t, title: `the election of ${member}` })),
    ...eventsOf(run, 'membership').map(({ t, member }) => ({
      t,
      title: `the change of membership of ${member}`,
    })),
  ].map(({ t, title }) => ({ title, ...lasting(t, settlesWithinMs(run)) }));
  const around = { startMs: done.startMs - aroundMs, endMs: done.endMs + aroundMs };
  return [...faults, ...changes, ...stopsByDrill(run)].find((each) => overlaps(each, around))
    ?.title;
}

const coversMost = (one: Defragmentation, other: Defragmentation): boolean =>
  overlapMs(one, other) > lengthOf(other) / 2;

const startOf = ({ startMs, member }: Defragmentation) => ({
  t: startMs,
  member,
  text: 'defragmentation starts',
});

/** Only the leader knows how long a lease lasts. */
const forwarded: readonly string[] = ['lease-keepalive', 'lease-timetolive'];

function askedDuring(
  run: RecordedRun,
  all: readonly Defragmentation[],
  boundMs: number,
): Meanwhile[] {
  const looked = all.map((done) => ({
    done,
    byMember: new Map<string, Asked>(),
    unsent: new Map<string, number>(),
  }));
  const leaders = all.filter(
    ({ member, startMs }) => segmentAt(run, startMs)?.reign?.member === member,
  );
  for (const operation of run.history.operations()) {
    if (isCompaction(operation)) continue;
    const { request, invokedMs, returnedMs, outcome } = operation;
    const met = looked.filter(({ done }) => invokedMs < done.endMs && returnedMs > done.startMs);
    const firstWait = met.find(
      ({ done }) => done.member === operation.member || leaders.includes(done),
    );
    const member = (forwarded.includes(request.kind) && firstWait?.done.member) || operation.member;
    // A request that was never sent has no response time.
    if (outcome.status === 'never-sent') {
      for (const { unsent } of met) unsent.set(member, (unsent.get(member) ?? 0) + 1);
      continue;
    }
    // Waiting that the member's own defragmentation explains does not count for another one.
    const ownMs = Math.min(
      ...met.filter(({ done }) => done.member === member).map(({ done }) => done.startMs),
    );
    for (const { done, byMember } of met) {
      const asked = byMember.get(member) ?? noAnswers();
      byMember.set(member, asked);
      const untilMs = done.member === member ? returnedMs : Math.min(returnedMs, ownMs);
      note(asked, operation, { tookMs: untilMs - invokedMs, isExcused: ownMs < Infinity, boundMs });
      asked.waitedMs = Math.max(asked.waitedMs, done.startMs - invokedMs);
    }
  }
  return looked;
}

const noAnswers = (): Asked => ({ requests: 0, refused: 0, tookMs: 0, waitedMs: 0, rejected: [] });

function note(
  asked: Asked,
  operation: Operation,
  { tookMs, isExcused, boundMs }: { tookMs: number; isExcused: boolean; boundMs: number },
): void {
  const { invokedMs, returnedMs, outcome } = operation;
  const why = whyRejected(operation);
  if (why !== undefined) asked.rejected.push(why);
  const { sincePrompt } = asked;
  const tallies = sincePrompt && sincePrompt.fromMs <= invokedMs ? [asked, sincePrompt] : [asked];
  for (const tally of tallies) {
    tally.requests += 1;
    // People defragment a full database, which refuses puts until its alarm is disarmed.
    if (!isExcused && !isServed(outcome) && !isOutOfSpace(operation)) tally.refused += 1;
    tally.tookMs = Math.max(tally.tookMs, tookMs);
  }
  if (acknowledgedWrite(operation) && returnedMs - invokedMs <= boundMs)
    asked.sincePrompt ??= { fromMs: returnedMs, requests: 0, refused: 0, tookMs: 0 };
}

function costs({ done, byMember }: Meanwhile): (Measurement | false)[] {
  const { member, startMs, endMs } = done;
  const own = byMember.get(member)?.tookMs;
  const name = `defragment.${member}`;
  return [
    measurement(name, `Defragmentation of ${member}`, endMs - startMs),
    own !== undefined && measurement(`${name}.wait`, `Longest wait on ${member} meanwhile`, own),
  ];
}
