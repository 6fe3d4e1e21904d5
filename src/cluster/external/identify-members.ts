import type { MemberInfo } from '../../etcd/admin-answers.ts';
import type { EtcdTarget } from '../../etcd/client.ts';
import { explainSilence } from '../../etcd/explain-silence.ts';
import {
  describeMissing,
  type FoundCluster,
  type FoundMember,
  findMembers,
} from '../../etcd/find-members.ts';
import { findStale, ifStale, looksStale } from '../../etcd/stale-entries.ts';
import { DrillError } from '../../lib/errors.ts';
import { lockHolder } from './lock-cluster.ts';
import type { PodName } from './pods/api.ts';

/** Where a member may be: its client port and, if known, the container, host or pod that runs it. */
export interface MemberLocation {
  readonly target: EtcdTarget;
  readonly container?: string | undefined;
  /** For `ssh`. */
  readonly host?: string | undefined;
  readonly pod?: PodName | undefined;
  /** Docker chooses its address at every start, so a cluster file has none. */
  readonly isMoving?: boolean;
}

/** The name of what runs a member; undefined if only its client port is known. */
export const machineName = ({ host, container, pod }: MemberLocation): string | undefined =>
  host ?? container ?? pod?.name;

/** A member of a cluster that drill did not start. */
export interface IdentifiedMember extends MemberLocation, FoundMember {
  /** Everybody in its member list, also members that have never started. */
  readonly listed: readonly MemberInfo[];
}

/**
 * Asks each place which member it is. Throws if one does not answer, if two are the same member or belong to different
 * clusters, or if a member of the cluster is missing. Members of which only the client port matters are found by their
 * own addresses, too.
 */
export async function identifyMembers(
  places: readonly MemberLocation[],
): Promise<IdentifiedMember[]> {
  const cluster = await findMembers(places.map(({ target }) => target));
  const { members, listed } = cluster;
  // The cluster does not need its learners.
  const missing = cluster.missing.filter(({ info }) => !info.isLearner);
  const hasMachines = places.some(machineName);
  if (hasMachines) requireOneEach(places, cluster);
  const silent = missing.flatMap((each) => each.silence ?? []);
  if (silent.length > 0) {
    const what = `${silent.length} of the ${listed.length} members ${silent.length === 1 ? 'does' : 'do'} not answer`;
    const holder = members[0] && (await lockHolder(members[0].target));
    if (holder === undefined) throw explainSilence(silent, what);
    throw new DrillError(
      `${what}, and another drill uses this cluster (${holder}). Its fault may be the cause: wait until it ends.`,
    );
  }
  const absent = missing.map(({ info }) => info);
  const stale = findStale(
    absent,
    members.map(({ info }) => info),
  );
  if (stale) throw stale;
  if (absent.length > 0)
    throw new DrillError(
      `The cluster has ${listed.length} members, but drill cannot reach these: ${absent.map(describeMissing).join(', ')}.${balancers(cluster)} Name an address for each that leads to no other member${absent.some(looksStale) ? `. ${ifStale}` : ', or remove them from the cluster if they are gone'}.`,
    );
  return members
    .filter((member) => !hasMachines || placeOf(places, member) !== undefined)
    .map((member) => ({ ...placeOf(places, member), ...member, listed }))
    .toSorted((a, b) => a.name.localeCompare(b.name));
}

const placeOf = (
  places: readonly MemberLocation[],
  { target }: FoundMember,
): MemberLocation | undefined => places.find((place) => place.target.address === target.address);

/** Throws unless each place is one member, and each voter has a place. */
function requireOneEach(places: readonly MemberLocation[], cluster: FoundCluster): void {
  const { members, behind } = cluster;
  const byId = new Map<string, string>();
  for (const {
    target: { address },
  } of places) {
    const [id, another] = behind.get(address) ?? [];
    if (id === undefined) continue; // told as missing
    if (another !== undefined)
      throw new DrillError(
        `${balancers(cluster).trim()} Name each member by an address of its own.`,
      );
    const same = byId.get(id);
    const name = members.find(({ info }) => info.id === id)?.name;
    if (name === undefined) throw new DrillError(`${address} has been removed from its cluster.`);
    if (same !== undefined)
      throw new DrillError(
        `${same} and ${address} are the same member, ${name}. Name each member once.`,
      );
    byId.set(id, address);
  }
  // A slow member may have answered at its place only when it was asked again.
  const unnamed = members.filter(
    (member) => !member.info.isLearner && !byId.has(member.info.id) && !placeOf(places, member),
  );
  if (unnamed.length > 0)
    throw new DrillError(
      `The cluster also has ${unnamed.map(({ info }) => describeMissing(info)).join(', ')}. Name all members, or remove those that are gone from the cluster.`,
    );
}

/** A sentence about the named addresses that lead to several members. */
function balancers({ behind, members }: FoundCluster): string {
  return [...behind]
    .filter(([, ids]) => ids.length > 1)
    .map(([address, ids]) => {
      const names = members.filter(({ info }) => ids.includes(info.id)).map(({ name }) => name);
      return ` ${address} is a load balancer in front of ${names.join(', ')}.`;
    })
    .join('');
}
