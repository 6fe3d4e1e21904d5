import { supports } from '../releases/features.ts';
import { peerCertificateOf } from './read-certificates.ts';
import { settingOf } from './retention.ts';
import type { Problem } from './rule.ts';
import type { ClusterState, MemberState } from './state.ts';

export type Certificate = NonNullable<ClusterState['certificates']>[number];

/** Peer certificates that still work only because the connections are older. */
export function refusedPeers(state: ClusterState): Problem[] {
  const peers = peersIn(state);
  const authorities = (state.certificates ?? []).filter(
    ({ isOfPeers, isCopy }) => isOfPeers && !isCopy && peers.length > 0,
  );
  // Nobody can dial such a member, but it works over the connections that it opens.
  const [misnamed, ...more] = peers.filter(({ own }) => own.onlyFor !== undefined);
  const isAdmitted =
    more.length === 0 && peers.every((each) => each === misnamed || each.has(/skip.client.san/i));
  return [
    ...peers.flatMap(({ own }) => (own.isUnusable ? unusable(own) : [])),
    ...[...peers.map(({ own }) => own), ...authorities].flatMap((each) =>
      hasExpired(each, state) ? expired(each) : [],
    ),
    ...wronglyRenewed(state).filter(
      ({ severity, member }) =>
        severity === 'failure' && !(isAdmitted && member === misnamed?.name),
    ),
  ];
}

export const hasExpired = (own: Certificate, { takenAt = '' }: ClusterState): boolean =>
  !own.isAutomatic && Date.parse(own.endsAt ?? '') <= Date.parse(takenAt);

export const isEarly = ({ beginsAt = '' }: Certificate, { takenAt = '' }: ClusterState): boolean =>
  Date.parse(beginsAt) > Date.parse(takenAt) + clocksDifferMs;

const expired = ({ whose }: Certificate): Problem => ({
  severity: 'failure',
  why: `${whose} has expired: members refuse it when they connect again`,
  remedy: 'Renew it before any member restarts',
});

export const unusable = ({ whose }: Certificate): Problem => ({
  severity: 'failure',
  why: `${whose} cannot be loaded: every new connection fails`,
  remedy: 'Check that its key belongs to it, and that etcd can read both files',
});

/** The start of a process is known to the second. */
export const isNew = (
  { beginsAt = '' }: Certificate,
  { startedAtMs = Infinity }: MemberState,
): boolean => Date.parse(beginsAt) > startedAtMs + 1000;

/** Members with their peer certificates. A healthy one that started with its certificate shows that it works. */
export const peersIn = ({ members, certificates: all = [] }: ClusterState) =>
  members.flatMap((member) => {
    const { name, unhealthy, flags = [], commandLine = [] } = member;
    const own = all.find(({ whose }) => whose === peerCertificateOf(name));
    if (own === undefined || unhealthy !== undefined || members.length === 1) return [];
    const has = (flag: RegExp): boolean => [...flags, ...commandLine].some((one) => flag.test(one));
    return { ...member, own, isRenewed: isNew(own, member), has };
  });

export type Peer = ReturnType<typeof peersIn>[number];

export const isUndated = ({ own, startedAtMs }: Peer): boolean =>
  startedAtMs === undefined && own.beginsAt !== undefined && !own.isAutomatic;

/** Whether its chain leads to the authority at which the other one ends. Undefined if one of them does not tell. */
function leadsTo({ issuers }: Certificate, other: Certificate): boolean | undefined {
  const top = other.issuers?.at(-1);
  return (
    top &&
    issuers?.some(({ name, keyId = top.keyId }) => name === top.name && keyId === (top.keyId ?? keyId)) // oxfmt-ignore
  );
}

/** What members refuse unless they were set up for it. `isSure` if drill has read that they were not. */
export function doubtAbout({ name, own, isRenewed, has, settings }: Peer, peers: readonly Peer[]) {
  const tryIt = `restart ${name} alone to see that it joins again`;
  if (own.isForServersOnly && !has(clientFile))
    return {
      flaw: 'is for servers only',
      isSure: settings !== undefined,
      remedy: `${forBoth}. If members need no client certificate, ${tryIt}`,
    };
  const working = peers.filter((each) => !each.isRenewed && each.own !== own);
  const refusesSha1 = ({ version }: Peer) => supports(version, 'refusal of SHA-1 signatures');
  if (own.hasSha1 && peers.some(refusesSha1) && !working.some((each) => each.own.hasSha1))
    return { ...ofSha1, isSure: true };
  // Others may have started with it, because members trust an authority below that signature.
  const otherwise = own.hasSha1 && peers.every(neverAcceptsSha1) ? ofSha1 : undefined;
  // Members may trust an intermediate authority that `--cacert` lacks.
  if (own.chainFlaw && !working.some((each) => each.own.chainFlaw === own.chainFlaw))
    return {
      flaw: own.chainFlaw,
      isSure: true,
      remedy: 'Issue one with a chain that `openssl verify` accepts before any member restarts',
    };
  if (!has(clientFile) && peers.some((each) => each.own !== own && refusesName(each, own)))
    return {
      flaw: `has the common name \`${own.commonName}\`, which is not in \`--peer-cert-allowed-cn\``,
      isSure: true,
      remedy: 'Issue one with an allowed name before any member restarts',
    };
  if (own.isInRotation) return otherwise;
  // `--cacert` has both authorities during a rotation.
  const isOther = ({ own: theirs }: Peer): boolean =>
    theirs.isSigned && own.isSigned !== undefined ? !own.isSigned : leadsTo(own, theirs) === false;
  const isAlone =
    working.length > 0 ? working.every(isOther) : isRenewed && !own.isSigned && peers.some(isOther);
  return isAlone
    ? {
        flaw: 'has another authority than that of other members, or lacks an intermediate one',
        isSure: own.isInRotation === false,
        remedy: `Issue one from their authority, with its whole chain, before any member restarts. If they have trusted both since their start, ${tryIt}`,
      }
    : otherwise;
}

const ofSha1 = {
  flaw: 'relies on a SHA-1 signature',
  isSure: false,
  remedy: 'Issue one with SHA-256 before any member restarts',
};

/** Before, `GODEBUG=x509sha1=1` allowed it. The same release of Go began to refuse both. */
export const neverAcceptsSha1 = ({ version }: MemberState): boolean =>
  version !== '' && supports(version, 'refusal of repeated policies');

function refusesName(peer: Peer, { commonName }: Certificate): boolean {
  const allowed = settingOf(peer, 'peer-cert-allowed-cn');
  if (!allowed || commonName === undefined) return false;
  return ![allowed, ...allowed.split(',')].includes(commonName);
}

/** Members keep their connections after a wrong renewal. `unhealthy-member` reports one that has lost them. */
export function wronglyRenewed(state: ClusterState): Problem[] {
  const peers = peersIn(state);
  return peers.flatMap((peer) => {
    const { name, own, isRenewed } = peer;
    const refused = (flaw: string, remedy: string, isSure = true): Problem => ({
      severity: isSure ? 'failure' : 'warning',
      member: name,
      why: `${own.whose} ${flaw}: other members ${isSure ? '' : 'may '}refuse it when they connect again`,
      remedy,
    });
    if (own.onlyFor !== undefined)
      return refused(
        `is not for its address, only for ${own.onlyFor}`,
        `Issue a peer certificate for the address of ${name} before any member restarts`,
      );
    if (own.isForClientsOnly) return refused('is for clients only', forBoth);
    if (isEarly(own, state))
      return refused(`is valid only from ${own.beginsAt}`, 'Restart no member before then');
    const doubt = isRenewed && doubtAbout(peer, peers);
    return doubt
      ? refused(`was renewed while ${name} ran, and ${doubt.flaw}`, doubt.remedy, doubt.isSure)
      : [];
  });
}

const clocksDifferMs = 60_000;
const forBoth =
  'Issue one for `serverAuth` and `clientAuth`, from an authority that allows both, before any member restarts';
export const clientFile = /peer.client.cert.file/i;
