import { activeAlarm } from './rules/active-alarm.ts';
import { announcedAddress } from './rules/announced-address.ts';
import { authentication } from './rules/authentication.ts';
import { backup } from './rules/backup.ts';
import { certificates } from './rules/certificates.ts';
import { clocks } from './rules/clocks.ts';
import { compaction } from './rules/compaction.ts';
import { dataFiles } from './rules/data-files.ts';
import { defragmentation } from './rules/defragmentation.ts';
import { differentData } from './rules/different-data.ts';
import { growth } from './rules/growth.ts';
import { heavyRequests } from './rules/heavy-requests.ts';
import { knownFlaws } from './rules/known-flaws.ts';
import { leakedWatches } from './rules/leaked-watches.ts';
import { learner } from './rules/learner.ts';
import { leaderChanges } from './rules/leader-changes.ts';
import { neverStarted } from './rules/never-started.ts';
import { noFsync } from './rules/no-fsync.ts';
import { ownCluster } from './rules/own-cluster.ts';
import { peerAddress } from './rules/peer-address.ts';
import { restarts } from './rules/restarts.ts';
import { restorable } from './rules/restorable.ts';
import { rewrittenKeys } from './rules/rewritten-keys.ts';
import { sharedHost } from './rules/shared-host.ts';
import { slowDisk } from './rules/slow-disk.ts';
import { slowNetwork } from './rules/slow-network.ts';
import { space } from './rules/space.ts';
import { starvedCpu } from './rules/starved-cpu.ts';
import { storedData } from './rules/stored-data.ts';
import { stranger } from './rules/stranger.ts';
import { timeouts } from './rules/timeouts.ts';
import { tls } from './rules/tls.ts';
import { unhealthyMember } from './rules/unhealthy-member.ts';
import { voters } from './rules/voters.ts';

/** All rules, the most urgent first. */
export const rules = [
  activeAlarm,
  differentData,
  unhealthyMember,
  storedData,
  restarts,
  leaderChanges,
  neverStarted,
  stranger,
  announcedAddress,
  peerAddress,
  space,
  growth,
  leakedWatches,
  compaction,
  rewrittenKeys,
  certificates,
  knownFlaws,
  voters,
  learner,
  ownCluster,
  dataFiles,
  noFsync,
  sharedHost,
  timeouts,
  clocks,
  tls,
  authentication,
  backup,
  restorable,
  defragmentation,
  heavyRequests,
  starvedCpu,
  slowDisk,
  slowNetwork,
] as const;
