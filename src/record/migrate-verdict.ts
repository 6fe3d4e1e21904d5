import type { Measurement, Verdict, Violation } from './verdict.ts';

/** A stored verdict, with the data that earlier releases gave only in its words. */
export function migratedVerdict(verdict: Verdict): Verdict {
  const measurements = verdict.measurements.map((each) =>
    migratedMeasurement(each, verdict.summary),
  );
  // Earlier releases passed a probe without a limit, however long it was down.
  const hasNoLimit = measurements.some(
    ({ name, bound }) => name.startsWith('probe.outage.') && bound === undefined,
  );
  if (verdict.status === 'held' && hasNoLimit)
    return { ...verdict, measurements, status: 'not-exercised' };
  if (verdict.status !== 'violated') return { ...verdict, measurements };
  return { ...verdict, measurements, violations: verdict.violations.map(migratedViolation) };
}

const lostWrites = /\d acknowledged writes? (?:was|were|is|are) (?:lost|missing)/;

function migratedMeasurement(measurement: Measurement, summary: string): Measurement {
  const { name, label } = measurement;
  const isAfterQuorum = name === 'election.time' && summary.includes('after quorum returned');
  return {
    ...measurement,
    ...(label.endsWith(', at least') && { isLowerBound: true }),
    ...(label.endsWith(', at most') && { isUpperBound: true }),
    ...(isAfterQuorum && { isAfterQuorum }),
    ...(name === 'rpo.writes' && lostWrites.test(summary) && { isInSummary: true }),
  };
}

/** `Known etcd bug 15247, …` and `(known etcd flaw: #22386, …)`. */
const namedFlaw = /known etcd (?:bug|flaw:)(?: issue| pull request)? #?([\w-]+)/i;

/** `m1 (etcd 3.7.3) crashed`. */
const namedVersion = /^\S+ \(etcd (\S+)\)/;

function migratedViolation(violation: Violation): Violation {
  const { message } = violation;
  const knownFlaw = namedFlaw.exec(message)?.[1];
  const etcdVersion = namedVersion.exec(message)?.[1];
  return {
    ...(knownFlaw !== undefined && { knownFlaw }),
    ...(etcdVersion !== undefined && { etcdVersion }),
    ...(message.startsWith('Writes never resumed') && { writesNeverResumed: true }),
    ...violation,
  };
}
