import { openAdmin } from './admin.ts';
import type { MemberInfo, MemberStatus } from './admin-answers.ts';
import { learnerRefusal } from './authorization.ts';
import { InAnotherCluster, SeveralClusters } from './by-cluster.ts';
import { type EtcdTarget, openClient } from './client.ts';
import { endpointOf, endpointPattern, isOwnAddress } from './endpoint.ts';
import type { Silence } from './explain-silence.ts';
import { messageOf } from '../lib/errors.ts';

export interface StatusAnswer {
  readonly target: EtcdTarget;
  readonly status: MemberStatus;
}

export const answersWithinMs = 3000;

/** Connections that a load balancer spreads over its members. */
const probes = 5;

export const isAnswer = (asked: StatusAnswer | Silence): asked is StatusAnswer => 'status' in asked;
export const isSilence = (asked: StatusAnswer | Silence): asked is Silence => 'error' in asked;

/** Sends the password only to a member that asks for it, as 3.7 does: the address may belong to somebody else. */
export async function askStatus(target: EtcdTarget): Promise<StatusAnswer | Silence> {
  const { credentials, ...open } = target;
  const asked = await askWith(open);
  const needsUser = isSilence(asked) && messageOf(asked.error).includes('user name is empty');
  return { ...(needsUser && credentials ? await askWith(target) : asked), target };
}

/** Learners serve almost nothing. If all are learners, returns the last one, whose errors say so. */
export async function firstVoter(targets: readonly EtcdTarget[]): Promise<EtcdTarget | undefined> {
  for (const target of targets.slice(0, -1)) {
    const asked = await askStatus(target);
    const isLearner = isAnswer(asked)
      ? asked.status.isLearner
      : learnerRefusal.test(messageOf(asked.error));
    if (!isLearner) return target;
  }
  return targets.at(-1);
}

async function askWith(target: EtcdTarget): Promise<StatusAnswer | Silence> {
  await using client = openClient(target);
  try {
    return { target, status: await openAdmin(client).status(answersWithinMs) };
  } catch (error) {
    return { target, error };
  }
}

/**
 * Several ids behind a load balancer. The address that one member announces leads to that member. Throws if members of
 * another cluster are there, too, unless all are listed: then some have lost their data.
 */
export async function idsBehind(
  { target, status }: StatusAnswer,
  listed: readonly MemberInfo[],
): Promise<readonly string[]> {
  const { address } = target;
  const owners = ownersOf(address, listed);
  const isItsOwn =
    owners.length === 1 && owners[0]?.id === status.memberId && !isOwnAddress(address);
  if (isItsOwn) return [status.memberId];
  const asked = await Promise.all(Array.from({ length: probes }, () => askStatus(target)));
  const statuses = [status, ...asked.filter(isAnswer).map((each) => each.status)];
  const clusters = [...new Set(statuses.map(({ clusterId }) => clusterId))];
  const areListed = statuses.every(({ memberId }) => listed.some(({ id }) => id === memberId));
  if (clusters.length > 1 && !areListed) throw new SeveralClusters(`${address} leads to`, clusters);
  return [...new Set(statuses.map(({ memberId }) => memberId))];
}

const ownersOf = (address: string, listed: readonly MemberInfo[]): MemberInfo[] =>
  listed.filter((info) => announces(info, address));

export const announces = ({ clientUrls }: MemberInfo, address: string): boolean =>
  clientUrls.some((url) => endpointOf(url, 'http').address === address);

/**
 * Tries the addresses that a member announces, with the certificates and the user of `asked`. A loopback address in the
 * list of another machine would lead to this one.
 */
export async function locate(
  info: MemberInfo,
  { target: { tls, ...access }, status: { clusterId } }: StatusAnswer,
  listed: readonly MemberInfo[],
): Promise<StatusAnswer | Silence | undefined> {
  const targets = info.clientUrls.flatMap((url): EtcdTarget[] => {
    const { scheme, address } = endpointOf(url, 'http');
    const isElsewhere = isOwnAddress(address) && !isOwnAddress(access.address);
    if (isElsewhere || !endpointPattern.test(url)) return [];
    return [{ ...access, member: address, address, ...(scheme === 'https' && { tls: tls ?? {} }) }];
  });
  const asked = await Promise.all(targets.map(askStatus));
  const answers = asked.filter(isAnswer);
  const isInCluster = ({ status }: StatusAnswer): boolean => status.clusterId === clusterId;
  const found = await leadsOnlyThere(
    answers.filter((each) => isInCluster(each) && each.status.memberId === info.id),
    listed,
  );
  // A member that starts alone has the id that follows from its addresses: often the same as before.
  const alone = answers.find((each) => !isInCluster(each));
  if (!found && alone)
    return { target: alone.target, error: new InAnotherCluster(alone.status.clusterId) };
  return found ?? asked.find(isSilence);
}

/** Charts let every member also announce the service in front of all, which leads to another member next time. */
async function leadsOnlyThere(
  answers: readonly StatusAnswer[],
  listed: readonly MemberInfo[],
): Promise<StatusAnswer | undefined> {
  const sharedBy = ({ target }: StatusAnswer): number => ownersOf(target.address, listed).length;
  const [best] = answers.toSorted((a, b) => sharedBy(a) - sharedBy(b));
  const isShared = best !== undefined && sharedBy(best) > 1;
  return isShared && (await idsBehind(best, listed)).length > 1 ? undefined : best;
}
