import { quorum } from '../facts/quorum.ts';
import { sentenceCase } from '../lib/format.ts';
import { nameList } from '../lib/listed.ts';
import {
  certificateRemedy,
  forOtherAddresses,
  refusedByAll,
  refusesLogins,
  restartForLogins,
} from '../etcd/explain-silence.ts';
import { mayHaveData, neverJoined } from '../etcd/find-members.ts';
import { certificateOf, hasExpired, issueAnew, issueForBoth } from './certificates.ts';
import { drillCommand, etcdctl } from './commands.ts';
import { distributionOf } from './distribution.ts';
import { explainDown } from './down/explain-down.ts';
import { healthy, isLeader, isVoter, linkTo, listedAs } from './members.ts';
import { isAnswer } from './outages.ts';
import { replacement } from './replacement.ts';
import type { Problem } from './rule.ts';
import { refusedByClients } from './rules/announced-address.ts';
import type { ClusterState, MemberState } from './state.ts';

/** What differs from "m2 is not healthy (…)", a failure. */
type Explanation = Pick<Problem, 'code' | 'remedy'> & Partial<Problem>;
/** Undefined if it is not this cause. */
type Cause = (state: ClusterState, member: MemberState, error: string) => Explanation | undefined;

/** The first cause that fits a member that is not healthy. */
export function explainUnhealthy(state: ClusterState, member: MemberState, error: string): Problem {
  const causes = [
    ended,
    refusedByPeers,
    refusingLogins,
    expiredElsewhere,
    stuck,
    unverified,
    mute,
    outOfReach,
    separate,
    neverPresent,
  ];
  const explanation = causes.map((cause) => cause(state, member, error)).find(Boolean);
  return {
    severity: 'failure',
    member: member.name,
    why: `${member.name} is not healthy (${error})`,
    ...(explanation ?? down(state, member, error)),
  };
}

/** Its host or container shows that etcd has exited. */
const ended: Cause = (state, member) => {
  const { name, endpoint, status } = member;
  const found = state.silentMembers?.find(
    (each) => each.name === name || endpoint.endsWith(`//${each.address}`),
  );
  if (status.value || found?.machine.value?.exit === undefined) return undefined;
  const { how, commands } = replacement(state, member);
  return explainDown(found, { remedy: sentenceCase(how), commands });
};

const refusedByPeers: Cause = (state, member) => {
  const { name } = member;
  const own = certificateOf(state, 'peer', member);
  const working = healthy(state).map((each) => certificateOf(state, 'peer', each));
  const refused = (flaw: string, remedy: string): Explanation => ({
    code: 'peer-certificate',
    why: `${name} is not healthy, and its peer certificate ${flaw}: other members refuse it`,
    remedy,
  });
  if (own?.onlyFor !== undefined)
    return refused(
      `is not for its address, only for ${own.onlyFor}`,
      `Issue a peer certificate for the address of ${name}, and restart it. That of another member does not work`,
    );
  // With `--peer-client-cert-file`, healthy members have such a certificate, too.
  if (own?.isForServersOnly && !working.some((each) => each?.isForServersOnly))
    return refused('is for servers only', issueForBoth(name));
  if (hasExpired(own, state))
    return refused('has expired', `Renew every expired peer certificate, and restart ${name}`);
  // Members may have another authority than clients, so only a difference between them tells.
  if (own?.isSigned === false && working.length > 0 && working.every((each) => each?.isSigned))
    return refused(
      'is not from the authority of the healthy members',
      `Unless they trust both, issue a peer certificate for ${name} from their authority, let it trust that authority, and restart it. If that does not help, read its log`,
    );
  return undefined;
};

const refusingLogins: Cause = (_, { name }, error) =>
  refusesLogins.test(error)
    ? { code: 'refuses-logins', remedy: `Restart ${name}: ${restartForLogins}` }
    : undefined;

/** Open connections outlive a certificate, so it does not have to be the cause. */
const expiredElsewhere: Cause = (state, { name, status, isReached }, error) => {
  const voters = state.members.filter(isVoter);
  const expired = voters.filter((each) => hasExpired(certificateOf(state, 'peer', each), state));
  const lacksMajority = voters.length - expired.length < quorum(voters.length);
  const isCutOff = status.value?.hasLeader === false || isReached;
  if (!isCutOff || !(lacksMajority || expired.some(isLeader))) return undefined;
  return {
    code: 'expired-elsewhere',
    why: `${name} is not healthy (${error}). Whatever the cause, it cannot connect anew to ${lacksMajority ? 'a majority' : 'the leader'}, because of expired peer certificates on ${nameList(expired)}`,
    remedy: `Renew every expired peer certificate before any member restarts. If ${name} is still not healthy then, diagnose again`,
  };
};

/** A member whose disk hangs still answers what it knows. */
const stuck: Cause = (state, member) =>
  member.status.value && { code: 'stuck', remedy: whereToLook(state, member) };

function whereToLook(state: ClusterState, member: MemberState): string {
  const { name } = member;
  const look = `Read the log of ${name}, and check its disk and the connections between its peer port and the other members`;
  const commonName = certificateOf(state, 'peer', member)?.commonName;
  if (commonName === undefined || member.status.value?.hasLeader) return look;
  return `${look}. If a log says \`certificate authentication failed\`, \`--peer-cert-allowed-cn\` or \`--peer-cert-allowed-hostname\` refuses a peer certificate: give ${name} the same value as the others, and a certificate that matches it. Its common name is \`${commonName}\``;
}

/** A member that shows a certificate runs, and this machine reaches it. */
const unverified: Cause = (state, member, error) => {
  const { name, endpoint } = member;
  const remedy = certificateRemedy(error);
  if (remedy === undefined) return undefined;
  if (forOtherAddresses.test(error) && listedAs(state, member)?.clientUrls.includes(endpoint))
    return { ...refusedByClients(name, endpoint, error), severity: 'failure' };
  const { isForClientsOnly, chainFlaw } = certificateOf(state, 'server', member) ?? {};
  // Whichever authority a client trusts.
  const isUseless = isForClientsOnly || chainFlaw !== undefined || refusedByAll.test(error);
  return {
    code: 'unverified',
    severity: linkTo(state, member) === 'heard' && !isUseless ? 'warning' : 'failure',
    why: `${name} runs, but drill cannot verify its certificate (${error})`,
    remedy: chainFlaw ? `It ${chainFlaw}. ${issueAnew}` : remedy,
  };
};

const mute: Cause = (state, member) => {
  if (!member.isReached) return undefined;
  return {
    code: 'mute',
    remedy: `${whereToLook(state, member)}. If it hangs, restart it. If its log says \`cluster ID mismatch\`, it has another \`--initial-cluster-token\`, or data of another cluster: stop it, keep a copy of its data, ${replacement(state, member).how}`,
  };
};

const nameIt = 'in `--endpoints`, too, by an address that leads to it from this machine';

const outOfReach: Cause = (state, member, error) => {
  const { name, probes } = member;
  const link = linkTo(state, member);
  if (link === undefined) return undefined;
  // A member that hangs refuses no connection, and one whose name is unknown here was not asked.
  if (link === 'connected' && !/ECONNREFUSED|ENOTFOUND|EAI_AGAIN/.test(error))
    return {
      code: 'hangs-or-unreachable',
      why: `${name} is connected to other members, but does not answer (${error}): it hangs, or only they can reach it`,
      remedy: `If clients elsewhere reach ${name}, name it ${nameIt}. Otherwise read its log, and restart it`,
    };
  if (probes.value?.some(({ outcome }) => isAnswer(outcome)))
    return {
      code: 'stopped-answering',
      why: `${name} runs, but stopped answering while drill watched (${error})`,
      remedy: `Check any firewall, proxy or tunnel on the way to the client port of ${name}, and read its log`,
    };
  return {
    code: 'unreachable',
    severity: 'warning',
    why: `${name} runs, but drill cannot reach it from here (${error})`,
    remedy: `Name it ${nameIt}`,
  };
};

const separate: Cause = (state, member) => {
  const { name, otherCluster, endpoint } = member;
  if (otherCluster === undefined) return undefined;
  const { how, commands } = replacement(state, member);
  const cause =
    otherCluster === state.clusterId
      ? 'with the same id: it was probably started with `--force-new-cluster`, which it must not use again'
      : `${otherCluster}: it was probably started without its data, or restored alone`;
  return {
    code: 'separate-cluster',
    why: `${name} runs in a separate cluster, ${cause}`,
    remedy: `Clients may have written there, so back it up first. Then stop ${name}, ${how}`,
    commands: [drillCommand(state, ['backup', '--to', 'backups'], endpoint), ...commands],
  };
};

const neverPresent: Cause = (state, member, error) => {
  const { name, id } = member;
  if (name === 'etcd-bootstrap')
    return {
      code: 'bootstrap-left',
      remedy: 'OpenShift needs it only for the installation: remove it once that has ended',
      commands: [etcdctl(state, ['member', 'remove', id])],
    };
  const info = listedAs(state, member);
  if (info === undefined || !neverJoined(info)) return undefined;
  return {
    code: 'never-joined',
    why: `the cluster was started without ${name}, which does not answer (${error})`,
    remedy: `Start ${name}, and read its log if it stops again. ${mayHaveData}`,
  };
};

function down(state: ClusterState, member: MemberState, error: string): Explanation {
  const { name } = member;
  const { how, commands } = replacement(state, member);
  const start = `${name}, and read its log if it stops again. Only if its data is lost or damaged${distributionOf(state) ? ', or its address has changed' : ''}, ${how}`;
  if (state.members.some(({ traffic }) => traffic.value))
    return { code: 'down', remedy: `Start ${start}`, commands };
  // Only the metrics of a member tell whom it hears.
  return {
    code: 'down-or-unreachable',
    why: `${name} is not healthy, or drill cannot reach it from here (${error})`,
    remedy: `If it runs, name it ${nameIt}. Otherwise start ${start}`,
    commands,
  };
}
