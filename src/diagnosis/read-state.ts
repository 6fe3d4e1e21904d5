import minorOf from 'semver/functions/minor.js';
import { type EtcdAdmin, patientMs } from '../etcd/admin.ts';
import type { Alarm, MemberInfo, MemberStatus } from '../etcd/admin-answers.ts';
import { DrillError, messageOf } from '../lib/errors.ts';
import { ownAddress } from '../lib/own-address.ts';
import { blankMember, blankState } from './blank-state.ts';
import type { ClusterState, MemberState, Status } from './state.ts';
import type { EtcdTarget } from '../etcd/client.ts';
import { BrokenCluster } from '../etcd/broken-cluster.ts';
import { inAnotherCluster } from '../etcd/by-cluster.ts';
import { isUncommitted } from '../etcd/classify.ts';
import { endpointText } from '../etcd/endpoint.ts';
import { EtcdError, needsLogin } from '../etcd/error.ts';
import { type MemberVersion, readVersion } from '../etcd/read-version.ts';

/** How to reach a member. */
export interface StateTarget extends Pick<EtcdTarget, 'address' | 'tls' | 'inPod'> {
  readonly name: string;
  readonly admin: EtcdAdmin;
  /** Its entry in the member list, if known. */
  readonly info?: Pick<MemberInfo, 'id' | 'isLearner'>;
  /** The cluster that it should belong to, if known. */
  readonly clusterId?: string | undefined;
  /** Whether it runs in another cluster with the same id. */
  readonly isSplitOff?: boolean;
}

/** A state with only what the status of each member tells. */
export interface Look {
  readonly state: ClusterState;
  /** The Raft term of the leader, if one answers. */
  readonly term: number | undefined;
}

interface Asked {
  readonly member: MemberState;
  readonly told?: MemberStatus;
  readonly version?: MemberVersion | undefined;
  /** Those of the whole cluster. */
  readonly alarms?: readonly Alarm[] | undefined;
  /** It told its status, but could not list the alarms, which goes through the log. */
  readonly cannotCommit?: boolean;
}

/** Asks all members for their status; throws a `DrillError` if none answers. */
export async function lookAt(targets: readonly StateTarget[]): Promise<Look> {
  const asked = await Promise.all(targets.map(ask));
  const all = asked.flatMap(({ told }) => told ?? []);
  const errors = targets.flatMap(({ address }, index) => {
    const error = asked[index]?.member.status.unseen;
    return error === undefined ? [] : `${address} (${error})`;
  });
  // Older releases tell their status to anybody, so in an upgrade only some members refuse.
  const refusing = errors.filter(needsLogin);
  if (refusing.length > 0)
    throw new DrillError(`${refusing.join(', ')}: log in as root with \`--user\`.`);
  if (all.length === 0) throw nobodyAnswers(asked, errors.join(', '));
  const downgradesTo = all.find((each) => each.downgradesTo !== undefined)?.downgradesTo;
  const terms = all.flatMap((each) => (each.leader === each.memberId ? each.raftTerm : []));
  const state = {
    ...blankState(asked.map(({ member }) => member)),
    clusterVersion: clusterVersionOf(asked, downgradesTo !== undefined || errors.length > 0),
    alarms: alarmsIn(asked),
    revision: Math.max(...all.map(({ revision }) => revision)),
    ...(downgradesTo !== undefined && { downgradesTo }),
  };
  return { state, term: terms.length > 0 ? Math.max(...terms) : undefined };
}

function nobodyAnswers(asked: readonly Asked[], errors: string): DrillError {
  if (asked.some(({ cannotCommit }) => cannotCommit))
    return new BrokenCluster(
      `no member that answers can commit: ${errors}`,
      'Read the logs of the members, and check their disks and the connections between their peer ports',
    );
  return new DrillError(
    `No member answers: ${errors}. Check that etcd is running, that these are client addresses, and the credentials (\`--cacert\`, \`--cert\`, \`--key\`, \`--user\`).`,
  );
}

/** `mayBeOlder`: the oldest member may be down, or a downgrade has lowered the version of the cluster. */
function clusterVersionOf(asked: readonly Asked[], mayBeOlder: boolean): string {
  const versions = asked.flatMap(({ version }) => version?.cluster ?? []);
  const decided = versions.find((version) => version !== undecided);
  if (decided !== undefined) return decided;
  if (versions.length > 0)
    throw new DrillError(
      `The cluster has no version yet (\`${undecided}\`): it has no leader, or has just started. Wait until \`/version\` of a member shows one, then run again.`,
    );
  // With `--listen-client-http-urls` this port serves no `/version`. The cluster follows its oldest member, and the
  // storage version follows the cluster.
  const all = asked.flatMap(({ told }) => told ?? []);
  const stored = mayBeOlder ? all.flatMap(({ storageVersion }) => storageVersion ?? []) : [];
  const minors = [...all.map(({ version }) => version), ...stored].map((each) => minorOf(each));
  return `3.${Math.min(...minors)}.0`;
}

/** Members that were restored from different backups can have different alarms. */
function alarmsIn(asked: readonly Asked[]): ClusterState['alarms'] {
  const listing = asked.filter(({ alarms }) => alarms !== undefined);
  const all = listing.flatMap(({ alarms = [] }) => alarms);
  const distinct = new Map(all.map((each) => [`${each.memberId} ${each.alarm}`, each]));
  return [...distinct.values()].map((found) => {
    const onlyOn = listing
      .filter(({ alarms }) => alarms?.some(({ alarm }) => alarm === found.alarm))
      .map(({ member }) => member.name);
    return { ...found, ...(onlyOn.length < listing.length && { onlyOn }) };
  });
}

const undecided = 'not_decided';

async function ask(target: StateTarget): Promise<Asked> {
  const { name, admin, address, tls, info, inPod } = target;
  const member = {
    ...blankMember(name),
    ...(info && { id: info.id, isLearner: info.isLearner }),
    // Without a scheme, a certificate in a variable of `etcdctl` would turn on TLS.
    endpoint: endpointText({ scheme: tls ? 'https' : 'http', address }),
    ...(inPod && { inPod }),
  };
  let hasTold = false;
  try {
    const [told, version] = await Promise.all([
      // A slow member is not a dead one.
      admin.status(patientMs),
      readVersion(target).catch(() => undefined),
    ]);
    hasTold = true;
    const { clusterId: otherCluster, memberId: id, isLearner } = told;
    if (target.isSplitOff || otherCluster !== (target.clusterId ?? otherCluster)) {
      const status = { unseen: inAnotherCluster(otherCluster) };
      return { member: { ...member, otherCluster, status } };
    }
    // Learners do not list alarms, and no member can without a leader.
    const canList = !isLearner && told.leader !== undefined;
    const alarms = canList ? await alarmsOf(admin, told.raftTerm) : undefined;
    const status = { value: statusOf(told) };
    return { member: { ...member, id, isLearner, status }, told, version, alarms };
  } catch (error) {
    const isReached = await acceptsConnections(error, address);
    const cannotCommit =
      hasTold &&
      error instanceof EtcdError &&
      isUncommitted({ kind: error.kind, message: error.details });
    return { member: { ...member, isReached, status: { unseen: messageOf(error) } }, cannotCommit };
  }
}

function statusOf(told: MemberStatus): Status {
  const { version, storageVersion, leader, raftIndex, dbSizeBytes, quotaBytes } = told;
  return {
    version,
    storageVersion,
    hasLeader: leader !== undefined,
    isLeader: leader === told.memberId,
    // Every member lists the alarms of the whole cluster as its own errors, too.
    error: told.errors.find((text) => !/\balarm:/.test(text)),
    raftIndex,
    dbSizeBytes,
    inUseBytes: told.dbSizeInUseBytes,
    // JSON has no infinity.
    quotaBytes: quotaBytes === Infinity ? -1 : quotaBytes,
  };
}

/** A member that has not caught up accepts connections, but says nothing. */
async function acceptsConnections(error: unknown, address: string): Promise<boolean> {
  if (!(error instanceof EtcdError)) return false;
  if (error.kind !== 'never-sent' || error.unsent === 'login-waits') return true;
  return error.unsent === 'silent' && (await ownAddress(address)) !== undefined;
}

/** The request goes through the log, so it is lost if the leader changes meanwhile. */
async function alarmsOf(admin: EtcdAdmin, term: number): Promise<readonly Alarm[]> {
  try {
    return await admin.alarms(patientMs);
  } catch (error) {
    const now = await admin.status().catch(() => undefined); // the first error says more
    if (now?.leader === undefined || now.raftTerm === term) throw error;
    return await admin.alarms(patientMs);
  }
}
