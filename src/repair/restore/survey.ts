import { type MemberDescription, runsAs } from '../../cluster/external/describe/description.ts';
import { machineName, type MemberLocation } from '../../cluster/external/identify-members.ts';
import { PodAway } from '../../cluster/external/pods/read-pod.ts';
import { Unreachable } from '../../cluster/external/ssh.ts';
import type { MemberInfo, MemberStatus } from '../../etcd/admin-answers.ts';
import { openAdmin } from '../../etcd/admin.ts';
import { type EtcdTarget, openClient } from '../../etcd/client.ts';
import { EtcdError } from '../../etcd/error.ts';
import { answersWithinMs, askStatus, isAnswer } from '../../etcd/locate-member.ts';
import { quorum } from '../../facts/quorum.ts';
import { allSettled } from '../../lib/all-settled.ts';
import { DrillError } from '../../lib/errors.ts';
import { listed } from '../../lib/listed.ts';
import type { Host } from '../hosts/host.ts';
import { type Opening, openHost } from '../hosts/open-host.ts';
import { readState } from './read-state.ts';
import type { HostState } from './state.ts';

/** A member whose files drill can reach. */
export interface Site extends HostState {
  readonly name: string;
  readonly host: Host;
  /** Absent if drill cannot be a client of the member. */
  readonly place?: MemberLocation;
  /** If it answers. */
  readonly status?: MemberStatus | undefined;
}

/** A cluster before a restore or an undo, in whatever state. */
export interface Survey {
  readonly sites: readonly Site[];
  readonly unreachable: readonly {
    readonly host: string;
    readonly reason: string;
    readonly answers: boolean;
  }[];
  /** What the members that answer have in their member lists, with repeats. */
  readonly listed: readonly MemberInfo[];
}

/** Looks at every member of a cluster file. Changes nothing. */
export async function surveyCluster(
  places: readonly MemberLocation[],
  opening: Opening,
): Promise<Survey> {
  const found = await allSettled(places.map((place) => visit(place, opening)));
  const sites = found.filter((each) => 'name' in each);
  const twice = sites.find((site) =>
    sites.some((each) => each !== site && each.name === site.name),
  );
  if (twice)
    throw new DrillError(
      `Two members of the cluster file have the name ${twice.name}. Name each member once, and check its \`--name\`.`,
    );
  // A member that has started alone on an empty disk lists only itself.
  const lists = await Promise.all(
    sites.flatMap(({ place, status }) => (place && status ? memberList(place.target) : [])),
  );
  return {
    sites,
    unreachable: found.filter((each) => 'reason' in each),
    listed: lists.flat(),
  };
}

async function visit(
  place: MemberLocation,
  opening: Opening,
): Promise<Site | Survey['unreachable'][number]> {
  const asking = askStatus(place.target).then((asked) =>
    isAnswer(asked) ? asked.status : undefined,
  );
  try {
    const host = await openHost(place, opening);
    const state = await readState(host);
    const status = await asking;
    refuseStartedByHand(place, host.member, status);
    // Docker may have given the address of a stopped container to another member.
    return {
      name: host.member.name,
      host,
      place,
      ...state,
      ...(host.member.isRunning && { status }),
    };
  } catch (error) {
    if (!(error instanceof Unreachable || error instanceof PodAway)) throw error;
    return {
      host: machineName(place) ?? '',
      reason: error.message,
      answers: (await asking) !== undefined,
    };
  }
}

/** drill could not stop such an etcd. */
export function refuseStartedByHand(
  { host, target }: MemberLocation,
  member: MemberDescription,
  status: MemberStatus | undefined,
): void {
  if (status === undefined || host === undefined || member.isRunning) return;
  throw new DrillError(
    `etcd answers at ${target.address}, but ${runsAs(member)} does not run. If somebody has started it by hand, back it up and stop it.`,
  );
}

async function memberList(target: EtcdTarget): Promise<MemberInfo[]> {
  await using client = openClient(target);
  return await openAdmin(client)
    .memberList({ linearizable: false }, answersWithinMs)
    .catch((error: unknown) => {
      if (error instanceof EtcdError) return []; // without a quorum, nobody can log in
      throw error;
    });
}

/** Old and new members must never run together, so drill must be able to stop each one. */
export function requireReach({ sites, unreachable }: Survey, isStopped: boolean) {
  const running = unreachable.find(({ answers }) => answers);
  if (running)
    throw new DrillError(
      `etcd still runs on ${running.host}, and drill cannot stop it. ${running.reason}`,
    );
  const hosts = listed(unreachable.map(({ host }) => host));
  const reason = unreachable[0]?.reason;
  const all = sites.length + unreachable.length;
  if (sites.length < quorum(all))
    throw new DrillError(
      `drill reaches only ${sites.length} of ${all} hosts, which is no majority. ${reason} If ${hosts} will not come back, name the hosts of the new cluster in another cluster file. For hosts without SSH, use \`--script\`.`,
    );
  if (reason !== undefined && !isStopped)
    throw new DrillError(
      `drill cannot reach ${hosts}, so etcd may still run there. ${reason} If you are sure that it is stopped, run again with \`--old-cluster-stopped\`: drill then goes on without ${hosts}.`,
    );
}

export const isDown = ({ sites }: Survey): boolean => !sites.some(({ status }) => status?.leader);
