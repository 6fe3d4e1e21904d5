import { supports } from '../etcd/releases/features.ts';
import { certificateOf, hasExpired, isEarly, whose } from './certificates.ts';
import { type Answering, healthy, startOf } from './members.ts';
import { isFailure, type Problem } from './rule.ts';
import { hasSetting, settingOf } from './settings.ts';
import type { Certificate, ClusterState, MemberState } from './state.ts';

/** A healthy member with its peer certificate. Open connections outlive a renewal, so it proves only the one with which it started. */
export interface Peer extends Answering {
  readonly own: Certificate;
  readonly isRenewed: boolean;
}

/** What members refuse unless they were set up for it. */
interface Doubt {
  readonly code: string;
  readonly flaw: string;
  readonly remedy: string;
  /** drill has read that they were not set up for it. */
  readonly isSure: boolean;
}

export function peersIn(state: ClusterState): Peer[] {
  if (state.members.length === 1) return [];
  return healthy(state).flatMap((member) => {
    const own = certificateOf(state, 'peer', member);
    return own ? { ...member, own, isRenewed: !own.isAutomatic && isNew(own, member) } : [];
  });
}

/** The start of a process is known to the second. */
export const isNew = ({ beginsAt = '' }: Certificate, member: MemberState): boolean =>
  Date.parse(beginsAt) > (startOf(member) ?? Infinity) + 1000;

/** Why members that look healthy could not connect again after a fault. */
export function refusedPeers(state: ClusterState): Problem[] {
  const peers = peersIn(state);
  if (peers.length === 0) return [];
  const authorities = (state.certificates.value ?? []).filter(
    ({ isOfPeers, role }) => isOfPeers && role !== 'copy',
  );
  const all = [...peers.map(({ own }) => own), ...authorities];
  // Nobody can dial such a member, but it works over the connections that it opens.
  const [misnamed, ...more] = peers.filter(({ own }) => own.onlyFor !== undefined);
  const isAdmitted =
    more.length === 0 && peers.every((each) => each === misnamed || skipsNames(each));
  return [
    ...all.filter(({ isUnusable }) => isUnusable).map(unusable),
    ...all.filter((each) => hasExpired(each, state)).map(expired),
    ...wrongPeerCertificates(state)
      .filter((problem) => isFailure(problem) || problem.code === 'other-authority')
      .filter(({ code }) => !(isAdmitted && code === 'other-address')),
  ];
}

const skipsNames = (member: MemberState): boolean =>
  ['', 'experimental-'].some((prefix) =>
    hasSetting(member, `${prefix}peer-skip-client-san-verification`),
  );

const expired = (certificate: Certificate): Problem => ({
  code: 'expired',
  severity: 'failure',
  why: `${whose(certificate)} has expired: members refuse it when they connect again`,
  remedy: 'Renew it before any member restarts',
});

export const unusable = (certificate: Certificate): Problem => ({
  code: 'unusable',
  severity: 'failure',
  why: `${whose(certificate)} cannot be loaded: every new connection fails`,
  remedy: 'Check that its key belongs to it, and that etcd can read both files',
});

/** Of healthy members. `unhealthy-member` reports one that has lost its connections. */
export function wrongPeerCertificates(state: ClusterState): Problem[] {
  const peers = peersIn(state);
  return peers.flatMap((peer): Problem | [] => {
    const certain = certainFlaw(peer, state);
    const found = certain ?? (peer.isRenewed ? doubtAbout(peer, peers) : undefined);
    if (found === undefined) return [];
    const { code, flaw, remedy, isSure } = found;
    const renewed = certain ? '' : `was renewed while ${peer.name} ran, and `;
    return {
      code,
      severity: isSure ? 'failure' : 'warning',
      member: peer.name,
      why: `${whose(peer.own)} ${renewed}${flaw}: other members ${isSure ? '' : 'may '}refuse it when they connect again`,
      remedy,
    };
  });
}

const forBoth =
  'Issue one for `serverAuth` and `clientAuth`, from an authority that allows both, before any member restarts';

const sure = (code: string, flaw: string, remedy: string): Doubt => ({
  code,
  flaw,
  remedy,
  isSure: true,
});

function certainFlaw({ name, own }: Peer, state: ClusterState): Doubt | undefined {
  if (own.onlyFor !== undefined)
    return sure(
      'other-address',
      `is not for its address, only for ${own.onlyFor}`,
      `Issue a peer certificate for the address of ${name} before any member restarts`,
    );
  if (own.isForClientsOnly) return sure('clients-only', 'is for clients only', forBoth);
  if (isEarly(own, state))
    return sure(
      'not-yet-valid',
      `is valid only from ${own.beginsAt}`,
      'Restart no member before then',
    );
  return undefined;
}

/** A member that has started with a certificate shows that others accept such a one. */
export function doubtAbout(peer: Peer, peers: readonly Peer[]): Doubt | undefined {
  const { name, own } = peer;
  const others = peers.filter((each) => each.name !== name);
  const working = others.filter(({ isRenewed }) => !isRenewed).map((each) => each.own);
  const tryIt = `restart ${name} alone to see that it joins again`;
  if (own.isForServersOnly && !hasClientFile(peer)) {
    const remedy = `${forBoth}. If members need no client certificate, ${tryIt}`;
    const isSure = peer.machine.value !== undefined;
    return { code: 'servers-only', flaw: 'is for servers only', remedy, isSure };
  }
  if (own.hasSha1) {
    const remedy = 'Issue one with SHA-256 before any member restarts';
    const isRefused = peers.some(({ version }) => supports(version, 'refusal of SHA-1 signatures'));
    const isSure = isRefused && !working.some(({ hasSha1 }) => hasSha1);
    return { code: 'sha1', flaw: 'relies on a SHA-1 signature', remedy, isSure };
  }
  if (own.chainFlaw && !working.some(({ chainFlaw }) => chainFlaw === own.chainFlaw))
    return sure(
      'flawed-chain',
      own.chainFlaw,
      'Issue one with a chain that `openssl verify` accepts before any member restarts',
    );
  if (!hasClientFile(peer) && others.some((each) => refusesName(each, own)))
    return sure(
      'name-not-allowed',
      `has the common name \`${own.commonName}\`, which is not in \`--peer-cert-allowed-cn\``,
      'Issue one with an allowed name before any member restarts',
    );
  if (!standsAlone(peer, others)) return undefined;
  return {
    code: 'other-authority',
    flaw: 'has another authority than that of other members, or lacks an intermediate one',
    remedy: `Issue one from their authority, with its whole chain, before any member restarts. If they have trusted both since their start, add both to \`--cacert\`, or ${tryIt}`,
    isSure: own.isSigned === false && others.some((each) => each.own.isSigned),
  };
}

/** With it, the certificate of the peer port is not the one with which the member connects to others. */
export const hasClientFile = (member: MemberState): boolean =>
  hasSetting(member, 'peer-client-cert-file');

function refusesName(member: MemberState, { commonName }: Certificate): boolean {
  const allowed = settingOf(member, 'peer-cert-allowed-cn');
  if (!allowed || commonName === undefined) return false;
  return ![allowed, ...allowed.split(',')].includes(commonName);
}

function standsAlone({ own, isRenewed }: Peer, others: readonly Peer[]): boolean {
  // `--cacert` has both authorities during a rotation.
  const isOther = ({ own: theirs }: Peer): boolean =>
    theirs.isSigned && own.isSigned !== undefined ? !own.isSigned : missesRootOf(own, theirs);
  const working = others.filter((each) => !each.isRenewed);
  if (working.length > 0) return working.every(isOther);
  return isRenewed && !own.isSigned && others.some(isOther);
}

/** Whether its chain does not lead to the authority at which the other one ends. */
function missesRootOf({ issuers }: Certificate, other: Certificate): boolean {
  const top = other.issuers?.at(-1);
  if (top === undefined || issuers === undefined) return false;
  return !issuers.some(
    ({ name, keyId }) => name === top.name && (!keyId || !top.keyId || keyId === top.keyId),
  );
}
