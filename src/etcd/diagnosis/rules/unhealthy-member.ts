import {
  certificateRemedy,
  forOtherAddresses,
  refusedByAll,
  refusesLogins,
  restartForLogins,
} from '../../explain-silence.ts';
import { issueAnew } from '../flawed-chains.ts';
import { mayHaveData, neverJoined } from '../../find-members.ts';
import { quorum } from '../../../facts/quorum.ts';
import { listed, nameList } from '../../../lib/listed.ts';
import { drillCommand, etcdctl, listedAs, replacement } from '../commands.ts';
import { standstillOf } from '../compare-members.ts';
import { distributionOf } from '../distribution.ts';
import { hasOtherData } from '../most-agreeing.ts';
import { pastOutages } from '../past-outages.ts';
import { bridges, peerLinks } from '../peer-links.ts';
import { refusedByClients } from './announced-address.ts';
import { issueForBoth } from './peer-address.ts';
import { keepsRestarting } from './restarts.ts';
import { serverCertificateOf, peerCertificateOf } from '../read-certificates.ts';
import { heldStatus } from '../read-state.ts';
import { judged, type Problem, type Rule } from '../rule.ts';
import type { ClusterState, MemberState } from '../state.ts';
import { hidesPeers, linkTo } from '../unreached.ts';

/** Whether the cluster can lose one more member. */
export const unhealthyMember: Rule = (state) => {
  const { members, listed: everybody = members } = state;
  // Also those that have never started.
  const voters = everybody.filter(({ isLearner }) => !isLearner).length;
  const running = members.filter(({ isLearner }) => !isLearner).length;
  const spare = Math.max(0, running - quorum(voters));
  const who = running < voters ? `${running} of ${voters} voters have started` : `${voters} voters`;
  const sick = members.flatMap((each) => {
    // A learner writes nothing while it receives its first snapshot.
    const unhealthy = each.unhealthy ?? (each.isLearner ? undefined : standstillOf(state, each));
    return unhealthy === undefined ? [] : { ...each, unhealthy };
  });
  const problems = [
    ...sick.map((each) => problemOf(state, each)),
    ...pastOutages(state).filter(({ member }) => sick.every(({ name }) => name !== member)),
  ];
  // A member that has other data or keeps restarting counts for no majority, and other rules say it already.
  if (hasOtherData(state) || members.some(keepsRestarting)) return { problems };
  const needed = bridges(state);
  const may =
    needed.length > 0
      ? `${listed(needed)} must not fail`
      : (['no member may fail', 'one member may fail'][spare] ?? `${spare} members may fail`);
  // Followers do not miss each other until the leader fails.
  const links = peerLinks(
    members.filter(({ isLearner }) => !isLearner),
    members,
  );
  // `bridges` tries only single failures.
  const isLinked =
    members.some(({ activity }) => activity) &&
    links.every((link) => link.state === 'connected' || (link.state === 'cut' && spare === 1));
  const unless =
    spare === 0 || needed.length > 0 || isLinked ? '' : ', if the others reach each other';
  const health = voters === 1 ? 'one voter, healthy' : `${who}, all healthy`;
  return judged(problems, `${may}${unless}: ${health}`);
};

const openShiftBootstrap = 'etcd-bootstrap';

function problemOf(state: ClusterState, member: MemberState): Problem {
  const { name, unhealthy, id, listedId, isReached, otherCluster } = member;
  const failure = {
    severity: 'failure',
    member: name,
    why: `${name} is not healthy (${unhealthy})`,
  } as const;
  const { onlyFor, isForServersOnly } = peerCertificate(state, name) ?? {};
  if (onlyFor !== undefined)
    return {
      ...failure,
      why: `${name} is not healthy, and its peer certificate is not for its address, only for ${onlyFor}: other members refuse it`,
      remedy: `Issue a peer certificate for the address of ${name}, and restart it. That of another member does not work`,
    };
  if (isForServersOnly && !connectWithOtherCertificates(state))
    return {
      ...failure,
      why: `${name} is not healthy, and its peer certificate is for servers only: other members refuse it`,
      remedy: issueForBoth(name),
    };
  const voters = state.members.filter(({ isLearner }) => !isLearner);
  const expired = voters.filter((each) => each.name !== name && hasExpired(state, each.name));
  if (hasExpired(state, name))
    return {
      ...failure,
      why: `${name} is not healthy, and its peer certificate has expired: other members refuse it`,
      remedy: `Renew the certificate${expired.length > 0 ? `, and that of ${nameList(expired)}` : ''}, and restart ${name}`,
    };
  if (hasOtherAuthority(state, name))
    return {
      ...failure,
      why: `${name} is not healthy, and its peer certificate is not from the authority of the healthy members: they refuse it, unless they trust both`,
      remedy: `Issue a peer certificate for ${name} from their authority, let it trust that authority, and restart it. If that does not help, read its log`,
    };
  if (unhealthy !== undefined && refusesLogins.test(unhealthy))
    return { ...failure, remedy: `Restart ${name}: ${restartForLogins}` };
  const lacksLeader = expired.some(({ isLeader }) => isLeader);
  const lacksMajority = voters.length - expired.length < quorum(voters.length);
  const isCutOff = unhealthy === 'no leader' || (isReached && !heldStatus(member));
  // Open connections outlive a certificate, so it does not have to be the cause.
  if (isCutOff && (lacksLeader || lacksMajority))
    return {
      ...failure,
      why: `${failure.why}. Whatever the cause, it cannot connect anew to ${lacksMajority ? 'a majority' : 'the leader'}, because of expired peer certificates on ${nameList(expired)}`,
      remedy: `Renew every expired peer certificate before any member restarts. If ${name} is still not healthy then, diagnose again`,
    };
  const { how, commands } = replacement(state, name);
  const check = `Read the log of ${name}, and check its disk and the connections between its peer port and the other members${notAllowed(state, member)}`;
  // A member whose disk hangs still answers what it knows.
  if (id !== undefined) return { ...failure, remedy: check };
  const rejected = rejectedCertificate(state, member);
  if (rejected) return rejected;
  if (isReached)
    return {
      ...failure,
      remedy: `${check}. If it hangs, restart it. If its log says \`cluster ID mismatch\`, it has another \`--initial-cluster-token\`, or data of another cluster: stop it, keep a copy of its data, ${how}`,
    };
  const link = linkTo(state, name);
  // A member that hangs refuses no connection, and one whose name is unknown here was not asked.
  const isElsewhere = /ECONNREFUSED|ENOTFOUND|EAI_AGAIN/.test(unhealthy ?? '');
  const runs = link === 'heard' || (link === 'connected' && isElsewhere);
  if (runs && member.isLost)
    return {
      ...failure,
      why: `${name} runs, but stopped answering while drill watched (${unhealthy})`,
      remedy: `Check any firewall, proxy or tunnel on the way to the client port of ${name}, and read its log`,
    };
  if (runs)
    return {
      severity: 'warning',
      member: name,
      why: `${name} runs, but drill cannot reach it from here (${unhealthy})`,
      remedy: 'Name it in `--endpoints`, too, by an address that leads to it from this machine',
    };
  if (link === 'connected')
    return {
      ...failure,
      why: `${name} is connected to other members, but does not answer (${unhealthy}): it hangs, or only they can reach it`,
      remedy: `If clients elsewhere reach ${name}, name it in \`--endpoints\`, too, by an address that leads to it from this machine. Otherwise read its log, and restart it`,
    };
  if (name === openShiftBootstrap && listedId)
    return {
      ...failure,
      remedy: 'OpenShift needs it only for the installation: remove it once that has ended',
      commands: [etcdctl(state, ['member', 'remove', listedId])],
    };
  const info = listedAs(state, name);
  if (info && neverJoined(info))
    return {
      ...failure,
      why: `the cluster was started without ${name}, which does not answer (${unhealthy})`,
      remedy: `Start ${name}, and read its log if it stops again. ${mayHaveData}`,
    };
  const cause =
    otherCluster === state.clusterId
      ? 'with the same id: it was probably started with `--force-new-cluster`, which it must not use again'
      : `${otherCluster}: it was probably started without its data, or restored alone`;
  if (otherCluster !== undefined)
    return {
      ...failure,
      why: `${name} runs in a separate cluster, ${cause}`,
      remedy: `Clients may have written there, so back it up first. Then stop ${name}, ${how}`,
      commands: [backupOf(state, member), ...commands],
    };
  const mayRun = hidesPeers(state);
  const start = mayRun
    ? 'If it runs, name it in `--endpoints`, too, by an address that leads to it from this machine. Otherwise start'
    : 'Start';
  return {
    ...failure,
    ...(mayRun && {
      why: `${name} is not healthy, or drill cannot reach it from here (${unhealthy})`,
    }),
    remedy: `${start} ${name}, and read its log if it stops again. Only if its data is lost or damaged${distributionOf(state) ? ', or its address has changed' : ''}, ${how}`,
    commands,
  };
}

const peerCertificate = ({ certificates }: ClusterState, name: string) =>
  certificates?.find(({ whose }) => whose === peerCertificateOf(name));

function hasExpired(state: ClusterState, name: string): boolean {
  const { endsAt = '', isAutomatic } = peerCertificate(state, name) ?? {};
  return !isAutomatic && Date.parse(endsAt) < Date.parse(state.takenAt ?? '');
}

/** With `--peer-client-cert-file`, the certificate of a peer port does not have to be for clients. */
const connectWithOtherCertificates = (state: ClusterState): boolean =>
  state.members.some(
    ({ name, unhealthy, reaches }) =>
      unhealthy === undefined &&
      reaches?.length !== 0 &&
      peerCertificate(state, name)?.isForServersOnly,
  );

/** Members may have another authority than clients, so only a difference between them tells. */
const hasOtherAuthority = (state: ClusterState, name: string): boolean =>
  peerCertificate(state, name)?.isSigned === false &&
  state.members
    .filter(({ unhealthy }) => unhealthy === undefined)
    .every((each) => peerCertificate(state, each.name)?.isSigned === true) &&
  state.members.some(({ unhealthy }) => unhealthy === undefined);

/** With `--peer-cert-allowed-cn`, members refuse each other although their certificates are valid. */
function notAllowed(state: ClusterState, { name, id, unhealthy }: MemberState): string {
  const own = peerCertificate(state, name)?.commonName;
  const isCutOff = (id === undefined || unhealthy === 'no leader') && !linkTo(state, name);
  if (own === undefined || !isCutOff) return '';
  const healthy = state.members.filter((each) => each.unhealthy === undefined);
  const [shared, ...more] = new Set(
    healthy.map((each) => peerCertificate(state, each.name)?.commonName),
  );
  return healthy.length > 1 && shared && more.length === 0 && shared !== own
    ? `. Its peer certificate has the common name \`${own}\`, those of the healthy members \`${shared}\`: if they run with \`--peer-cert-allowed-cn\`, issue it one with \`${shared}\`, allow that name there, too, and restart it`
    : `. If a log says \`certificate authentication failed\`, \`--peer-cert-allowed-cn\` or \`--peer-cert-allowed-hostname\` refuses a peer certificate: give ${name} the same value as the others, and a certificate that matches it`;
}

/** A member that shows a certificate runs, and this machine reaches it. */
function rejectedCertificate(
  state: ClusterState,
  { name, endpoint = '', unhealthy = '' }: MemberState,
): Problem | undefined {
  const remedy = certificateRemedy(unhealthy);
  if (remedy === undefined) return undefined;
  if (forOtherAddresses.test(unhealthy) && listedAs(state, name)?.clientUrls.includes(endpoint))
    return { ...refusedByClients(name, endpoint, unhealthy), severity: 'failure' };
  const shown = state.certificates?.find(({ whose }) => whose === serverCertificateOf(name));
  // Whichever authority a client trusts.
  const isUseless =
    shown?.isForClientsOnly === true ||
    shown?.chainFlaw !== undefined ||
    refusedByAll.test(unhealthy);
  return {
    severity: linkTo(state, name) === 'heard' && !isUseless ? 'warning' : 'failure',
    member: name,
    why: `${name} runs, but drill cannot verify its certificate (${unhealthy})`,
    remedy: shown?.chainFlaw ? `It ${shown.chainFlaw}. ${issueAnew}` : remedy,
  };
}

/** Without the cluster file, which leads to the other members. */
const backupOf = ({ login }: ClusterState, member: MemberState): string =>
  drillCommand({ login, members: [{ ...member, id: '' }] }, ['backup', '--to', 'backups']);
