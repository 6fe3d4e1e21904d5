import minorOf from 'semver/functions/minor.js';
import { diagnose, type ClusterFinding, type RuleName } from '../diagnose.ts';
import { remedyText } from '../rule.ts';
import type { ClusterState } from '../state.ts';
import { provisionalVersion } from '../../etcd/releases/releases.ts';
import { factsOf, type Refusal, type Rule, type TriedState } from './rule.ts';
import { authEntries } from './rules/auth-entries.ts';
import { downgradeLeftEnabled } from './rules/downgrade-left-enabled.ts';
import { downgradeNotEnabled } from './rules/downgrade-not-enabled.ts';
import { knownDataLoss } from './rules/known-data-loss.ts';
import { lostSettings } from './rules/lost-settings.ts';
import { minimumRelease } from './rules/minimum-release.ts';
import { oldEntries } from './rules/old-entries.ts';
import { promotedLearners } from './rules/promoted-learners.ts';
import { refusedCertificates } from './rules/refused-certificates.ts';
import { refusedStart } from './rules/refused-start.ts';
import { removedFlags } from './rules/removed-flags.ts';
import { skippedMinor } from './rules/skipped-minor.ts';
import { storageVersionPending } from './rules/storage-version.ts';
import { v2Data } from './rules/v2-data.ts';
import { volatileData } from './rules/volatile-data.ts';

/** In the order in which people must act. */
const rules: readonly Rule[] = [
  volatileData,
  downgradeNotEnabled,
  downgradeLeftEnabled,
  knownDataLoss,
  minimumRelease,
  promotedLearners,
  v2Data,
  authEntries,
  refusedCertificates,
  refusedStart,
  removedFlags,
  lostSettings,
  skippedMinor,
  oldEntries,
  storageVersionPending,
];

/** Each member restarts once, so nothing else may be wrong. */
export const general: readonly RuleName[] = [
  'active-alarm',
  'different-data',
  'unhealthy-member',
  'learner',
  'space',
  'never-started',
  'stranger',
  'own-cluster',
  // A member keeps its connections when a certificate expires, but gets none after its restart.
  'certificates',
  // Two followers that cannot reach each other have no quorum while the leader restarts.
  'peer-address',
];
/** Of these, only what is urgent. */
const urgent: readonly RuleName[] = [
  'space',
  'stranger',
  'own-cluster',
  'certificates',
  'peer-address',
];

/**
 * Every known reason not to upgrade or downgrade the cluster to `to`, one member at a time. What could
 * not be read either blocks here, or is in `uncheckedFacts`.
 */
export function preflight(state: TriedState, to: string): Refusal[] {
  const { findings } = diagnose(state, general);
  return [
    ...findings
      .filter((finding) => blocks(finding, state, to))
      .map((finding) => ({ rule: finding.rule, why: finding.why, first: remedyText(finding) })),
    ...(state.clusterVersion === provisionalVersion
      ? [unsettled]
      : rules.flatMap((rule) => rule(factsOf(state), to))),
  ];
}

/** Risks that do not block the change, but matter when members restart. */
export const preflightWarnings = (state: ClusterState, to: string): ClusterFinding[] =>
  diagnose(state, ['certificates', 'peer-address']).findings.filter(
    (finding) => !blocks(finding, state, to),
  );

function blocks(
  { rule, severity, member, code }: ClusterFinding,
  { clusterVersion, members }: ClusterState,
  to: string,
): boolean {
  // Members do not need it to restart.
  if (code === 'client-expires') return false;
  if (severity === 'failure' || !urgent.includes(rule)) return true;
  // Every learner blocks, but `learner` leaves this one to the other rule.
  if (rule === 'peer-address' && members.some((each) => each.name === member && each.isLearner))
    return true;
  // The cluster version changes only once the leader has asked every member at its peer port.
  return rule === 'peer-address' && member !== undefined && minorOf(to) !== minorOf(clusterVersion);
}

const unsettled: Refusal = {
  rule: 'cluster-version',
  why: `the cluster version is still ${provisionalVersion}: the leader has not heard the versions of all members yet`,
  first: 'Make sure that every member runs, and wait 5 s.',
};
