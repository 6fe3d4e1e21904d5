import { eventsOf, observed, type RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Verdict } from '../../record/verdict.ts';
import { duration, moment } from '../../lib/format.ts';
import type { Activity } from './activity.ts';

/** The longest outage that one kind of client noticed, and why it lasted as long as it did. */
export interface Outage {
  readonly who: string;
  readonly lengthMs: number;
  readonly why: string;
}

/** The longest outage as clients of the whole cluster, of one member and of the stock client saw it. */
export function outagesOf(
  verdicts: readonly Verdict[],
  { longestWriteGap }: Pick<Activity, 'longestWriteGap'>,
  application: ApplicationFelt | null,
): Outage[] {
  if (longestWriteGap === null) return [];
  const clusterMs = lengthMs(longestWriteGap);
  const outages: Outage[] = [
    {
      who: 'Clients that switch members at once',
      lengthMs: clusterMs,
      why: `The longest time in which no member acknowledged their writes. With enough clients and writes, this is the outage of the cluster itself.${longestWriteGap.isCutShort ? ' Writes never resumed, so this is a lower bound.' : ''}`,
    },
  ];
  const slowest = slowestMember(verdicts);
  if (slowest !== undefined && slowest.value > clusterMs)
    outages.push({
      who: `Clients that know only ${slowest.member}`,
      lengthMs: slowest.value,
      why: `They wait until ${slowest.member} itself acknowledges writes again. An outage counts here if a fault was active during some of it.`,
    });
  // One that never connected has measured nothing.
  if (application !== null && application.answered > 0)
    outages.push({
      who: 'An application with the npm package `etcd3`',
      lengthMs: lengthMs(application.longestGap),
      why: `Reads, with automatic retries, from the members that the cluster began with.${application.isCutShort ? ' It had no answer yet when the load ended, so this is a lower bound.' : ''}`,
    });
  return outages;
}

const lengthMs = ({ startMs, endMs }: { readonly startMs: number; readonly endMs: number }) =>
  endMs - startMs;

function slowestMember(verdicts: readonly Verdict[]) {
  const prefix = 'rto.endpoint.';
  return verdicts
    .flatMap(({ measurements }) => measurements)
    .filter(({ name }) => name.startsWith(prefix) && !name.endsWith('.after-heal'))
    .map(({ name, value }) => ({ member: name.slice(prefix.length), value }))
    .toSorted((a, b) => b.value - a.value)[0];
}

/** The run as seen by an application that reads with the npm package `etcd3`. */
export function applicationOf(run: RecordedRun) {
  const last = observed(run, 'application').at(-1);
  if (last === undefined) return null;
  const { longestGapStartMs: startMs, longestGapMs, answered, failed, errors } = last;
  const longestGap = { startMs, endMs: startMs + longestGapMs };
  const isCutShort = longestGap.endMs >= (eventsOf(run, 'load.ended').at(-1)?.t ?? Infinity);
  return { answered, failed, errors, longestGap, ...(isCutShort && { isCutShort }) };
}

export type ApplicationFelt = NonNullable<ReturnType<typeof applicationOf>>;

/** `no answer for 7.48 s, starting at 15.471 s`. */
export const feltText = ({
  longestGap: { startMs, endMs },
  isCutShort,
  answered,
  errors,
}: ApplicationFelt): string =>
  answered === 0
    ? `not measured, because it never had an answer${errors[0] ? `: ${errors[0]}` : ''}`
    : `no answer for ${isCutShort ? 'at least ' : ''}${duration(endMs - startMs)}, starting at ${moment(startMs)}`;
