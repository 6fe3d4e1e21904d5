import { because } from './seen.ts';
import type { ClusterState, MemberState } from './state.ts';

const notRead = { unseen: because.notRead };

/** A state of which nothing has been read but its members. */
export const blankState = (members: readonly MemberState[]): ClusterState => ({
  format: 2,
  takenAt: new Date().toISOString(),
  clusterId: '',
  clusterVersion: '',
  oldEntriesUpTo: 'unknown',
  revision: 0,
  members,
  listed: members.map(({ id, name, isLearner, endpoint }) => ({
    id,
    name,
    isLearner,
    peerUrls: [],
    clientUrls: [endpoint],
  })),
  strangers: [],
  unlisted: [],
  alarms: [],
  namesMachines: false,
  watch: notRead,
  certificates: notRead,
  prefixes: notRead,
  newestWrites: notRead,
  backups: notRead,
  repairs: { unseen: because.noMachines },
});

export const blankMember = (name: string): MemberState => ({
  name,
  id: name,
  endpoint: '',
  isLearner: false,
  wasLearner: 'unknown',
  snapshotIndex: 'unknown',
  status: notRead,
  metrics: notRead,
  commandLine: notRead,
  machine: notRead,
  links: notRead,
  traffic: notRead,
  data: notRead,
  probes: notRead,
  restarted: notRead,
  activity: notRead,
  watchGrowth: notRead,
});
