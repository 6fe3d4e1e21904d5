import { isIP } from 'node:net';
import { listed as list } from '../../lib/listed.ts';
import { isLoopback, isWildcard } from '../../etcd/endpoint.ts';
import { startAdded } from '../../etcd/start-added.ts';
import { certificateOf, issueForBoth } from '../certificates.ts';
import { etcdctl } from '../commands.ts';
import { answering, healthy, isLeader, listedAs, silent } from '../members.ts';
import { restartCount } from '../outages.ts';
import { bridges, type PeerLink, peerLinks } from '../peer-links.ts';
import { changeAddress, mustJoinAgain } from '../replacement.ts';
import { defineRule, type Gap, gapFor, type Problem, unseenIn } from '../rule.ts';
import { because } from '../seen.ts';
import { showsSettings } from '../settings.ts';
import type { ClusterState, Listed, MemberState } from '../state.ts';

/** A member whose address has changed still connects to the others, so it looks healthy. */
export const peerAddress = defineRule({
  name: 'peer-address',
  summary: 'Members reach each other at their peer addresses',
  needs: [],
  judge(state, members) {
    if (state.listed.length === 1) return { passed: 'no other member has to connect to this one' };
    if (members.every(({ links }) => links.value === undefined))
      return { gaps: unseenIn(state, ['links']) };
    const working = healthy(state);
    const refused = working.filter(
      (each) =>
        each.links.value?.reaches.length === 0 &&
        certificateOf(state, 'peer', each)?.isForServersOnly,
    );
    const links = peerLinks(state, working);
    return {
      problems: [
        ...working.filter((each) => isAlone(state, each)).map((each) => problemOf(state, each)),
        ...refused.map(({ name }) => refusedBy(name)),
        ...links.filter((link) => link.state === 'cut').map((link) => cutOff(state, link)),
      ],
      gaps: [
        ...unsure(links, 'unknown', ''),
        ...unsure(links, 'masked', ', while members run different minor versions'),
        ...gapFor(silent(state), 'status', (names) => `${names} (${because.noAnswer})`),
      ],
      passed: state.watch.value
        ? 'healthy members can connect to each other'
        : 'no member reports a lost connection, but dropped packets show only after minutes',
    };
  },
});

function isAlone(state: ClusterState, member: MemberState): boolean {
  const others = answering(state).filter(({ id }) => id !== member.id);
  if (others.length === 0 || restartCount(member) > 0) return false;
  return others.every(({ links }) => links.value?.reaches.includes(member.id) === false);
}

function unsure(links: readonly PeerLink[], state: PeerLink['state'], why: string): Gap[] {
  const pairs = links.filter((link) => link.state === state).map(({ ends }) => list(ends));
  const what = `the connection between ${pairs.join(', ')}${why}`;
  return pairs.length === 0 ? [] : [{ code: `${state}-link`, what }];
}

/** Others connect to it, so it works, but it can send them no snapshot while it leads. */
const refusedBy = (name: string): Problem => ({
  code: 'servers-only',
  severity: 'warning',
  member: name,
  why: `other members refuse the connections of ${name}, because its peer certificate is for servers only: it works slowly, and cannot bring others up to date`,
  remedy: issueForBoth(name),
});

/** Followers do not miss each other until the leader fails. */
function cutOff(state: ClusterState, { ends }: PeerLink): Problem {
  const needed = bridges(state);
  const end = needed.length === 0 ? '' : `: if ${list(needed)} fails, nobody can write`;
  // Followers see only the sum of their heartbeats, so the fewer ones of a third member look the same.
  const mayBeSlower =
    !state.members.some((each) => isLeader(each) && ends.includes(each.name)) &&
    state.members.some((each) => !showsSettings(each) && !ends.includes(each.name));
  const otherwise = mayBeSlower
    ? '. If these are fine, another member may have a longer `--raft-read-timeout` in a variable or file: `--on` checks this'
    : '';
  return {
    code: 'cut',
    severity: needed.length === 0 ? 'warning' : 'failure',
    why: `${list(ends)} cannot connect to each other${end}`,
    remedy: `Check the network and the firewalls between the peer ports of ${list(ends)}${otherwise}`,
  };
}

function problemOf(state: ClusterState, member: MemberState): Problem {
  const { name, id } = member;
  const info = listedAs(state, member);
  const { peerUrls = [] } = info ?? {};
  const joinsAgain = info !== undefined && mustJoinAgain(state, info);
  const problem = {
    severity: 'warning',
    member: name,
    why: `no other member can connect to ${name} at ${peerUrls.join(', ')}: it only works while it reaches them, and cannot catch up once it is far behind`,
  } as const;
  // Where clients have a separate network, the addresses of other members differ, too.
  const [only, ...more] = state.listed.filter((each) => atClientAddress(each));
  const moved = only && only === info && more.length === 0 ? atClientAddress(only) : undefined;
  return info === undefined || moved === undefined
    ? {
        ...problem,
        code: 'unreachable',
        remedy: `Check that ${name} listens there, ${peerUrls.some((url) => url.startsWith('https:')) ? 'with a peer certificate for this address' : 'without TLS'}, and that no firewall blocks the port. If its address has changed, or only its scheme, ${joinsAgain ? 'remove it, and add it again as a learner' : `correct it with \`${etcdctl(state, ['member', 'update', id, '--peer-urls=URL'])}\``}`,
      }
    : {
        ...problem,
        code: 'moved',
        remedy: `Its address seems to have changed. ${joinsAgain ? `Add it again with the new one, and start it ${startAdded}` : 'Correct it in the member list'}`,
        commands: changeAddress(state, info, [moved]),
      };
}

/** etcd updates the addresses for clients when a member starts, but never those for members. */
function atClientAddress({ peerUrls: [peerUrl, ...more], clientUrls }: Listed): string | undefined {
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
