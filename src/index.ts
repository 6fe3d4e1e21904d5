/** What a scenario file imports. */
export { performSequence } from './chaos/perform.ts';
export { addLearner } from './steps/add-learner.ts';
export { type BackedUp, backUp, backUpHealthy } from './steps/back-up.ts';
export { catchUpBySnapshot } from './steps/catch-up-by-snapshot.ts';
export { awaitLag } from './steps/await-lag.ts';
export { findCapacity } from './steps/find-capacity.ts';
export { forceNewCluster } from './steps/force-new-cluster.ts';
export { transferLeadership } from './steps/transfer-leadership.ts';
export { type Hold, holdFaults, recover } from './steps/hold-faults.ts';
export { injectAll } from './steps/inject-all.ts';
export { measureRoundTrips } from './steps/measure-round-trips.ts';
export { rebuildMember } from './steps/rebuild-member.ts';
export { restoreBackup } from './steps/restore-backup.ts';
export { restoreAlone } from './steps/restore-alone.ts';
export { type Restore, restoreMembers } from './backup/restore/restore-members.ts';
export { backUpThenWrite, saveBackup } from './steps/save-backup.ts';
export { firstWrite, fullHealth } from './steps/full-service.ts';
export { ridesOut, sound } from './steps/sound.ts';
export { tryCertificates } from './steps/try-certificates.ts';
export { cutPower } from './steps/cut-power.ts';
export { syncDisks } from './steps/sync-disks.ts';
export { resumeOldWatch } from './steps/resume-old-watch.ts';
export { writeKeys } from './steps/write-keys.ts';
export { backupsComplete } from './assertions/backups-complete.ts';
export { capacity } from './assertions/capacity.ts';
export { converges } from './assertions/converges.ts';
export { corruptionFound } from './assertions/corruption-found.ts';
export { defragmentsAlone } from './assertions/defragments-alone.ts';
export { durable } from './assertions/durable.ts';
export { elects } from './assertions/elects.ts';
export { exercised } from './assertions/exercised.ts';
export { fsyncSpared } from './assertions/fsync-spared.ts';
export { fsyncWithin } from './assertions/fsync-within.ts';
export { fullServiceWithin } from './assertions/full-service-within.ts';
export { isolatedRefuses } from './assertions/isolated-refuses.ts';
export { noSpace } from './assertions/no-space.ts';
export { keepsQuorum } from './assertions/keeps-quorum.ts';
export { membersServe } from './assertions/members-serve.ts';
export { membersSurvive } from './assertions/members-survive.ts';
export { oldWatches } from './assertions/old-watches.ts';
export { oneLeaderPerTerm } from './assertions/one-leader-per-term.ts';
export { othersSpared } from './assertions/others-spared.ts';
export { recoversWithin } from './assertions/recovers-within.ts';
export { serializableAnswers } from './assertions/serializable-answers.ts';
export { sizeWithin } from './assertions/size-within.ts';
export { spaceReclaimed } from './assertions/space-reclaimed.ts';
export { stableLeader } from './assertions/stable-leader.ts';
export { survivesPowerCuts } from './assertions/survives-power-cuts.ts';
export { survivorKeepsMore } from './assertions/survivor-keeps-more.ts';
export { throughput } from './assertions/throughput.ts';
export { certificatesCurrent } from './assertions/certificates-current.ts';
export { loginsAccepted } from './assertions/logins-accepted.ts';
export { certificatesRefused } from './assertions/certificates-refused.ts';
export { timeoutsFit } from './assertions/timeouts-fit.ts';
export { triggered } from './assertions/triggered.ts';
export { writeGapWithin } from './assertions/write-gap-within.ts';
export type { Assertion } from './assertions/assertion.ts';
export type { Cluster } from './cluster/cluster.ts';
export type { Member } from './cluster/member.ts';
export { resolveTargets } from './cluster/targets.ts';
export type { ClusterSpecInput } from './cluster/spec.ts';
export { type DrillConfig, defineConfig } from './run/config.ts';
export { DrillError } from './lib/errors.ts';
export type {
  Damage,
  Fault,
  FaultTarget,
  HealableFault,
  PreparedDamage,
  PreparedFault,
  Undo,
} from './cluster/fault.ts';
export { byHand } from './faults/define-fault.ts';
export { FaultNotVerified } from './cluster/fault.ts';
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
export { delay } from './faults/network/delay.ts';
export { duplicate } from './faults/network/duplicate.ts';
export { loss } from './faults/network/loss.ts';
export { reorder } from './faults/network/reorder.ts';
export { type RoundTrips, roundTripsBetween, zones } from './faults/network/zones.ts';
export {
  type CutShape,
  type Direction,
  bridge,
  majoritiesRing,
  twoSides,
} from './faults/network/cut-shapes.ts';
export { flapping, repeatedly } from './faults/network/flapping.ts';
export { partition, partitionAlong } from './faults/network/partition.ts';
export { reset } from './faults/network/reset.ts';
export { crashLoop } from './faults/process/crash-loop.ts';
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
export type { KeptLeases } from './load/keep-leases.ts';
export type { RecordedClient } from './load/recorded-client.ts';
export type { RecordedRun } from './record/journal/recorded-run.ts';
export { choice, duration, flag, integer, version } from './lib/parameters.ts';
export { quorum } from './facts/quorum.ts';
export { type Scenario, scenario } from './run/scenario.ts';
export { nameList } from './lib/listed.ts';
export type { Phase } from './lib/phase.ts';
export type { Stage, StageWatch, StepName } from './run/stage.ts';
export type { Verdict } from './record/verdict.ts';
