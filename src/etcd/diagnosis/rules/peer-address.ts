import { isIP } from 'node:net';
import { listed as list } from '../../../lib/listed.ts';
import { isLoopback, isWildcard } from '../../endpoint.ts';
import { startAdded } from '../../start-added.ts';
import { changeAddress, etcdctl, listedAs, mustJoinAgain } from '../commands.ts';
import { hiddenLinks } from '../compare-members.ts';
import { bridges, type PeerLink, peerLinks } from '../peer-links.ts';
import { peerCertificateOf } from '../read-certificates.ts';
import { judged, type Problem, type Rule } from '../rule.ts';
import type { ClusterState, MemberState } from '../state.ts';
import { unreached } from '../unreached.ts';

/** A member whose address has changed still connects to the others, so it looks healthy. */
export const peerAddress: Rule = (state) => {
  const { members, listed } = state;
  if (listed === undefined) return { unseen: 'the member list' };
  if (listed.length === 1) return { passed: 'no other member has to connect to this one' };
  const known = members.filter(({ reaches }) => reaches !== undefined);
  if (known.length === 0) return { unseen: hiddenLinks };
  const isAlone = ({ id, unhealthy, hasRestarted }: MemberState): boolean => {
    const others = members.filter((each) => each.id !== id && each.id !== undefined);
    if (id === undefined || unhealthy !== undefined || hasRestarted || others.length === 0)
      return false;
    return others.every(({ reaches }) => reaches?.includes(id) === false);
  };
  const alone = members.filter(isAlone);
  const refused = members.filter(
    ({ name, reaches, unhealthy }) =>
      reaches?.length === 0 &&
      unhealthy === undefined &&
      state.certificates?.some(
        ({ whose, isForServersOnly }) => isForServersOnly && whose === peerCertificateOf(name),
      ),
  );
  const links = peerLinks(
    members.filter(({ unhealthy }) => unhealthy === undefined),
    members,
  );
  const unknown = links.filter((link) => link.state === 'unknown');
  const unread = unreached(state).map(({ name }) => name);
  const problems = [
    ...alone.map((member) => problemOf(state, member)),
    ...refused.map(({ name }) => refusedBy(name)),
    ...links.filter((link) => link.state === 'cut').map((link) => cutOff(state, link)),
  ];
  return judged(
    problems,
    members.some(({ activity }) => activity)
      ? `${members.some(({ unhealthy }) => unhealthy !== undefined) ? 'healthy members' : 'members'} can connect to each other`
      : 'no member reports a lost connection, but dropped packets show only after minutes',
    unknown.length > 0
      ? `the connection between ${unknown.map(({ ends }) => list(ends)).join(', ')}`
      : unread.length > 0 && `the connections of ${list(unread)}`,
  );
};

/** Others connect to it, so it works, but it can send them no snapshot while it leads. */
const refusedBy = (name: string): Problem => ({
  severity: 'warning',
  member: name,
  why: `other members refuse the connections of ${name}, because its peer certificate is for servers only: it works slowly, and cannot bring others up to date`,
  remedy: issueForBoth(name),
});

export const issueForBoth = (name: string): string =>
  `Issue a peer certificate for servers and clients (\`serverAuth\` and \`clientAuth\`), and restart ${name} with it`;

/** Followers do not miss each other until the leader fails. */
function cutOff(state: ClusterState, { ends }: PeerLink): Problem {
  const needed = bridges(state);
  const end = needed.length === 0 ? '' : `: if ${list(needed)} fails, nobody can write`;
  // Followers see only the sum of their heartbeats, so the fewer ones of a third member look the same.
  const mayBeSlower =
    state.members.every(({ name, isLeader }) => !isLeader || !ends.includes(name)) &&
    state.members.some(({ name, settings }) => !settings && !ends.includes(name));
  const otherwise = mayBeSlower
    ? '. If these are fine, another member may have a longer `--raft-read-timeout` in a variable or file: `--on` checks this'
    : '';
  return {
    severity: needed.length === 0 ? 'warning' : 'failure',
    why: `${list(ends)} cannot connect to each other${end}`,
    remedy: `Check the network and the firewalls between the peer ports of ${list(ends)}${otherwise}`,
  };
}

function problemOf(state: ClusterState, { name, id = '' }: MemberState): Problem {
  const info = listedAs(state, name);
  const { peerUrls = [] } = info ?? {};
  const joinsAgain = info !== undefined && mustJoinAgain(state, info);
  const problem = {
    severity: 'warning',
    member: name,
    why: `no other member can connect to ${name} at ${peerUrls.join(', ')}: it only works while it reaches them, and cannot catch up once it is far behind`,
  } as const;
  // Where clients have a separate network, the addresses of other members differ, too.
  const [only, ...more] = (state.listed ?? []).filter((each) => atClientAddress(each));
  const moved = only && only === info && more.length === 0 ? atClientAddress(only) : undefined;
  return info === undefined || moved === undefined
    ? {
        ...problem,
        remedy: `Check that ${name} listens there, ${peerUrls.some((url) => url.startsWith('https:')) ? 'with a peer certificate for this address' : 'without TLS'}, and that no firewall blocks the port. If its address has changed, or only its scheme, ${joinsAgain ? 'remove it, and add it again as a learner' : `correct it with \`${etcdctl(state, ['member', 'update', id, '--peer-urls=URL'])}\``}`,
      }
    : {
        ...problem,
        remedy: `Its address seems to have changed. ${joinsAgain ? `Add it again with the new one, and start it ${startAdded}` : 'Correct it in the member list'}`,
        commands: changeAddress(state, info, [moved]),
      };
}

/** etcd updates the addresses for clients when a member starts, but never those for members. */
function atClientAddress({
  peerUrls: [peerUrl, ...more],
  clientUrls,
}: NonNullable<ClusterState['listed']>[number]): string | undefined {
  if (peerUrl === undefined || more.length > 0) return undefined;
  const { protocol, hostname, port } = new URL(peerUrl);
  const [host, ...others] = new Set(clientUrls.map((url) => new URL(url).hostname));
  const areAddresses = [hostname, host ?? ''].every((each) => isIP(each.replace(/[[\]]/g, '')) > 0);
  // Other machines do not reach it at such an address.
  const isOwn =
    isWildcard(`${host}:0`) || (isLoopback(`${host}:0`) && !isLoopback(`${hostname}:0`));
  return areAddresses && !isOwn && others.length === 0 && host !== hostname
    ? `${protocol}//${host}:${port}`
    : undefined;
}
