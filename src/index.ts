/** What a scenario file imports. The built-in drills use nothing else. */

// Drills, their parameters and their configuration
export {
  anyName,
  choice,
  duration,
  flag,
  integer,
  type ParameterValues,
  version,
} from './lib/parameters.ts';
export type { ApplicationDefinition } from './application/application-file.ts';
export { defineConfig, type DrillConfig } from './run/config.ts';
export { type Scenario, scenario } from './run/scenario.ts';
export type { Stage, StageWatch, StepName } from './run/stage.ts';

// The cluster and its clients
export { type Restore, restoreMembers } from './repair/restore/restore-started.ts';
export type { Client } from './cluster/client.ts';
export { type Cluster, withElection } from './cluster/cluster.ts';
export { disksOf, keepMounted, unmountKept } from './cluster/member-disk.ts';
export type { Member } from './cluster/member.ts';
export { readCounter } from './cluster/metrics.ts';
export type { ClusterSpecInput } from './cluster/spec.ts';
export { resolveTargets } from './cluster/targets.ts';
export type { KeptLeases } from './load/keep-leases.ts';
export type { RecordedClient } from './load/recorded-client.ts';
export { keyNames } from './load/requests.ts';
export { loadSpec } from './load/spec.ts';
export type { KeyValue } from './record/history/operation.ts';
export { ownKeys } from './record/history/whole-range.ts';

// Faults
export {
  type Damage,
  type Fault,
  FaultNotVerified,
  type FaultTarget,
  type HealableFault,
  type PreparedDamage,
  type PreparedFault,
  type Undo,
} from './cluster/fault.ts';
export { clientCut } from './faults/client/client-cut.ts';
export { clientDelay } from './faults/client/client-delay.ts';
export { clientFreeze } from './faults/client/client-freeze.ts';
export { clientReset } from './faults/client/client-reset.ts';
export { byHand } from './faults/define-fault.ts';
export { bitFlip, flipBit } from './faults/disk/bit-flip.ts';
export { dataLoss } from './faults/disk/data-loss.ts';
export { diskErrors } from './faults/disk/disk-errors.ts';
export { diskFull } from './faults/disk/disk-full.ts';
export { diskLatency } from './faults/disk/disk-latency.ts';
export { diskNoisy } from './faults/disk/disk-noisy.ts';
export { diskReadOnly } from './faults/disk/disk-read-only.ts';
export { diskStall } from './faults/disk/disk-stall.ts';
export { diskThrottle } from './faults/disk/disk-throttle.ts';
export { poolFull } from './faults/disk/pool-full.ts';
export { powerLoss } from './faults/disk/power-loss.ts';
export { truncate } from './faults/disk/truncate.ts';
export { bandwidth } from './faults/network/bandwidth.ts';
export { corrupt } from './faults/network/corrupt.ts';
export {
  bridge,
  type CutShape,
  type Direction,
  majoritiesRing,
  twoSides,
} from './faults/network/cut-shapes.ts';
export { delay } from './faults/network/delay.ts';
export { duplicate } from './faults/network/duplicate.ts';
export { flapping, repeatedly } from './faults/network/flapping.ts';
export { loss } from './faults/network/loss.ts';
export { partition, partitionAlong } from './faults/network/partition.ts';
export { reorder } from './faults/network/reorder.ts';
export { reset } from './faults/network/reset.ts';
export { type RoundTrips, roundTripsBetween, zones } from './faults/network/zones.ts';
export { crashLoop } from './faults/process/crash-loop.ts';
export { evict } from './faults/process/evict.ts';
export { kill } from './faults/process/kill.ts';
export { pause } from './faults/process/pause.ts';
export { slowStart } from './faults/process/slow-start.ts';
export { stop } from './faults/process/stop.ts';
export { wrongFlag } from './faults/process/wrong-flag.ts';
export { cpuBurn } from './faults/resources/cpu-burn.ts';
export { cpuQuota } from './faults/resources/cpu-quota.ts';
export { fileDescriptors } from './faults/resources/file-descriptors.ts';
export { memoryLimit } from './faults/resources/memory-limit.ts';
export { clockSkew } from './faults/time/clock-skew.ts';

// Steps
export { performSequence } from './chaos/perform.ts';
export { addLearner } from './steps/add-learner.ts';
export { allowDowngrade } from './steps/allow-downgrade.ts';
export { awaitLag } from './steps/await-lag.ts';
export { type BackedUp, backUp, backUpHealthy } from './steps/back-up.ts';
export { catchUpBySnapshot, snapshotsReceived } from './steps/catch-up-by-snapshot.ts';
export { compactNow } from './steps/compact-now.ts';
export {
  crashInCompaction,
  lightLoad,
  smallCompactionBatches,
} from './steps/crash-in-compaction.ts';
export { cutPower } from './steps/cut-power.ts';
export { defragmentInTurn } from './steps/defragment-in-turn.ts';
export { deleteAndRewrite } from './steps/delete-and-rewrite.ts';
export { diskBytesFor } from './steps/disk-size.ts';
export { endWithDeletions } from './steps/end-with-deletions.ts';
export { findCapacity, requireRoom } from './steps/find-capacity.ts';
export { followChanges, type Follower } from './steps/follow-changes.ts';
export { forceNewCluster } from './steps/force-new-cluster.ts';
export { firstWrite, fullHealth } from './steps/full-service.ts';
export { grantPrefix } from './steps/grant-prefix.ts';
export { type Hold, holdFaults, recover } from './steps/hold-faults.ts';
export { holdOnClients } from './steps/hold-on-clients.ts';
export { injectAll } from './steps/inject-all.ts';
export { majorityWithout } from './steps/majority-without.ts';
export { measureRoundTrips } from './steps/measure-round-trips.ts';
export { mostSlowWatches } from './steps/most-slow-watches.ts';
export { reachRevision } from './steps/reach-revision.ts';
export { rebuildMember } from './steps/rebuild-member.ts';
export { republishMembers } from './steps/republish-members.ts';
export {
  hasMajorityWithoutOne,
  requireMajorityWithoutOne,
} from './steps/require-majority-without-one.ts';
export { restartMember } from './steps/restart-member.ts';
export { restoreAlone } from './steps/restore-alone.ts';
export { rescueData } from './steps/rescue-data.ts';
export { advisedBump, restoreBackup } from './steps/restore-backup.ts';
export { resumeOldWatch } from './steps/resume-old-watch.ts';
export { asRootByCertificate } from './steps/root-by-certificate.ts';
export {
  clockAheadMs,
  reconnect,
  requireAuthority,
  rotateCertificates,
} from './steps/rotate-certificates.ts';
export { runPreflight } from './steps/run-preflight.ts';
export { backUpThenWrite, saveBackup } from './steps/save-backup.ts';
export { ridesOut, sound } from './steps/sound.ts';
export { syncDisks } from './steps/sync-disks.ts';
export { transferLeadership } from './steps/transfer-leadership.ts';
export { tryCertificates } from './steps/try-certificates.ts';
export { type LoggedIn, logIn, requireLogin, tryLogin } from './steps/try-login.ts';
export { leaderLast, upgradeCluster } from './steps/upgrade-cluster.ts';
export { upgradeMember } from './steps/upgrade-member.ts';
export { whenLogged } from './steps/when-logged.ts';
export { writeEach, writeKeys } from './steps/write-keys.ts';
export { requireWritten, writeVersions } from './steps/write-versions.ts';

// Checks
export type { Assertion } from './assertions/assertion.ts';
export * from './assertions/scenario-checks.ts';
export { writeGapWithin } from './assertions/write-gap-within.ts';
export { propertyNames } from './checker/result.ts';
export { quorum } from './facts/quorum.ts';
export type { RecordedRun } from './record/journal/recorded-run.ts';
export type { Verdict } from './record/verdict.ts';

// What drill knows about etcd
export { changePassword } from './etcd/add-user.ts';
export { patientMs } from './etcd/admin.ts';
export { switchAuth } from './etcd/enable-auth.ts';
export { supports } from './etcd/releases/features.ts';
export { hasFlaw } from './etcd/releases/releases.ts';
export { restoreTool, usualBump } from './etcd/restore-tool.ts';
export { pathOf } from './etcd/releases/upgrade-path.ts';

// Helpers
export { formatDuration } from './lib/duration.ts';
export { DrillError, exitCode } from './lib/errors.ts';
export { nameList } from './lib/listed.ts';
export { newPassword } from './lib/new-password.ts';
export type { Phase } from './lib/phase.ts';
export type { Random } from './lib/random.ts';
export { eventually } from './lib/wait.ts';
