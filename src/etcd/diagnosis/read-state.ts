import minorOf from 'semver/functions/minor.js';
import { type EtcdAdmin, openAdmin, patientMs } from '../admin.ts';
import type { Alarm } from '../admin-answers.ts';
import { DrillError, messageOf } from '../../lib/errors.ts';
import { ownAddress } from '../../lib/own-address.ts';
import type { ClusterState, MemberState } from './state.ts';
import { type EtcdTarget, openClient } from '../client.ts';
import { BrokenCluster } from '../broken-cluster.ts';
import { inAnotherCluster } from '../by-cluster.ts';
import { endpointText } from '../endpoint.ts';
import { EtcdError, needsLogin } from '../error.ts';
import { unansweredLogin } from '../explain-silence.ts';
import { type MemberVersion, readVersion } from './read-version.ts';

/** How to reach a member. */
export interface StateTarget extends Pick<EtcdTarget, 'address' | 'tls'> {
  readonly name: string;
  readonly admin: EtcdAdmin;
  /** The cluster that it should belong to, if known. */
  readonly clusterId?: string | undefined;
  /** Whether it runs in another cluster with the same id. */
  readonly isSplitOff?: boolean;
}

/** What no member reports; see `ClusterState`. */
export interface Unreported {
  readonly oldEntriesUpTo: ClusterState['oldEntriesUpTo'];
  readonly wasLearner: (name: string) => MemberState['wasLearner'];
  readonly snapshotIndex: (name: string) => MemberState['snapshotIndex'];
}

/** Reads the state from all members; throws a `DrillError` if none answers. */
export async function readState(
  targets: readonly StateTarget[],
  unreported: Unreported,
): Promise<ClusterState> {
  const asked = await Promise.all(targets.map((target) => ask(target, unreported)));
  const versions = asked.flatMap(({ version }) => version ?? []);
  const answering = asked.map(({ member }) => member.version).filter((version) => version !== '');
  const who = targets.map(({ address }, index) => `${address} (${asked[index]?.member.unhealthy})`);
  // Older releases tell their status to anybody, so in an upgrade only some members refuse.
  const refusing = who.filter(needsLogin);
  if (refusing.length > 0)
    throw new DrillError(`${refusing.join(', ')}: log in as root with \`--user\`.`);
  if (answering.length === 0) {
    // A member lists alarms through the log, and only after it has told its status.
    if (/Alarm on \S+ failed: [^)]*(timed out|no answer within|no leader)/.test(who.join()))
      throw new BrokenCluster(
        `no member that answers can commit: ${who.join(', ')}`,
        'Read the logs of the members, and check their disks and the connections between their peer ports',
      );
    throw new DrillError(
      `No member answers: ${who.join(', ')}. Check that etcd is running, that these are client addresses, and the credentials (\`--cacert\`, \`--cert\`, \`--key\`, \`--user\`).`,
    );
  }
  const downgradesTo = asked.find((each) => each.downgradesTo !== undefined)?.downgradesTo;
  const mayDiffer = downgradesTo !== undefined || answering.length < asked.length;
  const stored = mayDiffer ? asked.flatMap(({ member }) => member.storageVersion ?? []) : [];
  const told =
    versions.find(({ cluster }) => cluster !== undecided)?.cluster ??
    // With `--listen-client-http-urls` this port serves no `/version`. The cluster follows its oldest member.
    // That one may be down, and in a downgrade the cluster goes ahead. The storage version follows it.
    (versions.length === 0
      ? `3.${Math.min(...[...answering, ...stored].map((one) => minorOf(one)))}.0`
      : undefined);
  if (told === undefined)
    throw new DrillError(
      `The cluster has no version yet (\`${undecided}\`): it has no leader, or has just started. Wait until \`/version\` of a member shows one, then run again.`,
    );
  return {
    clusterVersion: told,
    oldEntriesUpTo: unreported.oldEntriesUpTo,
    members: withLag(asked.map(({ member }) => member)),
    alarms: alarmsIn(asked),
    revision: Math.max(...asked.map(({ revision = 0 }) => revision)),
    ...(downgradesTo === undefined ? {} : { downgradesTo }),
  };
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

/** Members answer at slightly different times, and a busy cluster writes thousands of entries in a second. */
const mostBehind = 10_000;

/** A voter that lags cannot replace one that fails. A learner may take its time. */
function withLag(members: readonly MemberState[]): MemberState[] {
  const newest = Math.max(...members.map(({ raftIndex = 0 }) => raftIndex));
  return members.map((member) => {
    const { isLearner, unhealthy, raftIndex = newest } = member;
    const behind = newest - raftIndex;
    return isLearner || unhealthy !== undefined || behind <= mostBehind
      ? member
      : { ...member, unhealthy: `it lacks the last ${behind.toLocaleString('en-US')} log entries` };
  });
}

interface Asked {
  readonly member: MemberState;
  /** Those of the whole cluster. */
  readonly alarms?: readonly Alarm[];
  readonly revision?: number;
  readonly version?: MemberVersion;
  readonly downgradesTo?: string;
}

async function ask(target: StateTarget, unreported: Unreported): Promise<Asked> {
  const { name, admin, address, tls } = target;
  // Without a scheme, a certificate in a variable of `etcdctl` would turn on TLS.
  const endpoint = endpointText({ scheme: tls ? 'https' : 'http', address });
  const known = { name, endpoint, wasLearner: unreported.wasLearner(name) };
  const snapshotIndex = unreported.snapshotIndex(name);
  const silent = { version: '', isLearner: false, dbSizeBytes: 0, snapshotIndex };
  try {
    const [status, version] = await Promise.all([
      // A slow member is not a dead one.
      admin.status(patientMs),
      readVersion(target).catch(() => undefined),
    ]);
    const { clusterId: otherCluster } = status;
    if (target.isSplitOff || otherCluster !== (target.clusterId ?? otherCluster)) {
      const unhealthy = inAnotherCluster(otherCluster);
      return { member: { ...known, ...silent, otherCluster, unhealthy } };
    }
    // Learners do not list alarms, and no member can without a leader.
    const canList = !status.isLearner && status.leader !== undefined;
    const alarms = canList ? await alarmsOf(admin, status.raftTerm) : undefined;
    const { downgradesTo, quotaBytes, storageVersion, isLearner, dbSizeBytes } = status;
    const { memberId: id, leader, raftIndex, dbSizeInUseBytes: inUseBytes } = status;
    return {
      ...(alarms && { alarms }),
      revision: status.revision,
      ...(version && { version }),
      ...(downgradesTo === undefined ? {} : { downgradesTo }),
      member: {
        ...known,
        id,
        version: status.version,
        isLeader: leader === id,
        ...(leader === id && { leadsTerm: status.raftTerm }),
        isLearner,
        raftIndex,
        dbSizeBytes,
        ...(inUseBytes !== undefined && { inUseBytes }),
        snapshotIndex,
        ...(storageVersion === undefined ? {} : { storageVersion }),
        // JSON has no infinity.
        ...(quotaBytes !== undefined && {
          quotaBytes: Number.isFinite(quotaBytes) ? quotaBytes : -1,
        }),
        ...healthOf(status, true),
      },
    };
  } catch (error) {
    const unhealthy = messageOf(error);
    // A member that has not caught up accepts connections, but says nothing.
    const isReached =
      error instanceof EtcdError &&
      (error.kind !== 'never-sent' ||
        unansweredLogin.test(unhealthy) ||
        (unhealthy.includes('no connection within') && (await ownAddress(address)) !== undefined));
    return { member: { ...known, ...silent, isReached, unhealthy } };
  }
}

/** Every member lists the alarms of the whole cluster as its own errors, too. Exported for its test. */
export function healthOf(
  { leader, errors }: { readonly leader?: string | undefined; readonly errors: readonly string[] },
  ignoresAlarms: boolean,
): Pick<MemberState, 'unhealthy'> {
  if (leader === undefined) return { unhealthy: 'no leader' };
  const unhealthy = errors.find((text) => !ignoresAlarms || !/\balarm:/.test(text));
  return unhealthy === undefined ? {} : { unhealthy };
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

/** Asks a member once more, because it may have failed while others were read. `hadAlarms`: other rules name them. */
export async function healthNow(
  target: EtcdTarget,
  hadAlarms = false,
): Promise<Pick<MemberState, 'unhealthy'>> {
  await using client = openClient(target);
  return await openAdmin(client)
    .status(patientMs)
    .then(
      (status) => healthOf(status, hadAlarms),
      (error: unknown) => ({ unhealthy: messageOf(error) }),
    );
}

/** Whether the request for the status itself got no answer. A login that waits needs a quorum, not the disk. */
export const heldStatus = ({ unhealthy = '' }: Pick<MemberState, 'unhealthy'> = {}): boolean =>
  /^Status on \S+ failed: no answer within/.test(unhealthy);
