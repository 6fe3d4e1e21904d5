import { listed, nameList } from '../../../lib/listed.ts';
import { howToRenew } from '../../explain-silence.ts';
import { supports } from '../../releases/features.ts';
import { hasKubernetesKeys } from '../distribution.ts';
import { clientCertificate, ofAuthority, peerCertificateOf } from '../read-certificates.ts';
import { settingOf } from '../retention.ts';
import { judged, type Problem, type Rule } from '../rule.ts';
import type { ClusterState } from '../state.ts';

const dayMs = 86_400_000;
const soonMs = 14 * dayMs;

/** Certificates of members and clients that have expired, or soon will, and those that members will refuse. */
export const certificates: Rule = (state) => {
  const { certificates: all, takenAt, prefixes } = state;
  if (all === undefined || takenAt === undefined) return { unseen: 'the certificates' };
  if (all.every(({ endsAt }) => !endsAt) && certificatesInUse(state).length === 0)
    return { passed: 'no certificate is used' };
  const left = all
    .flatMap(({ whose, endsAt, isAutomatic }) =>
      endsAt === undefined
        ? []
        : { whose, endsAt, isAutomatic, leftMs: Date.parse(endsAt) - Date.parse(takenAt) },
    )
    .toSorted((a, b) => a.leftMs - b.leftMs);
  const soon = left.filter(({ leftMs }) => leftMs <= soonMs);
  const wrong = [
    ...all.filter(({ isUnusable }) => isUnusable).map(unusable),
    ...wronglyRenewed(state),
  ];
  return judged(
    [
      ...wrong,
      ...soon.map(({ whose, endsAt, isAutomatic, leftMs }): Problem => {
        const days = Math.floor(leftMs / dayMs);
        const when =
          leftMs < 0
            ? 'has expired'
            : days === 0
              ? 'expires within a day'
              : `expires in ${days} days`;
        return {
          severity: days < 1 && !isAutomatic ? 'failure' : 'warning',
          why: `${whose} ${when} (${endsAt.slice(0, 10)})`,
          remedy: isAutomatic ? removeFixtures : remedyFor(whose, prefixes),
        };
      }),
    ],
    `the first certificate expires on ${left[0]?.endsAt.slice(0, 10)}`,
    unseenOf(state).join('; '),
  );
};

/** What ports do not show. Peer ports are often closed to everybody else. */
function unseenOf(state: ClusterState): string[] {
  const unread = certificatesInUse(state).flatMap(({ whose, endsAt, isUnusable }) =>
    endsAt === undefined && !isUnusable ? whose : [],
  );
  const peers = peersIn(state);
  const untried = peers.filter(
    ({ own, isRenewed, has }) =>
      isRenewed &&
      (has(allowedNames) || !peers.some((each) => !each.isRenewed && leadsTo(own, each.own))),
  );
  const takesCacert = certificatesInUse(state).some(
    ({ whose }) => !whose.startsWith(peerCertificateOf('')),
  );
  const client = state.certificates?.find(({ whose }) => whose === clientCertificate);
  const outdated = peers.filter(({ hasOldAuthority }) => hasOldAuthority);
  return [
    ...(unread.length > 0 ? [`${listed(unread)}: run this where their ports can be reached`] : []),
    ...(lacksAuthority(state) ? [takesCacert ? addAuthority : hiddenAuthority] : []),
    ...(client?.isSigned === false && verifiesClients(state) ? [hiddenClientAuthority] : []),
    ...(outdated.length > 0
      ? [
          `when the authority that ${nameList(outdated)} trust${outdated.length === 1 ? 's' : ''} expires: the one in \`--cacert\` is newer, and members read it only when they start`,
        ]
      : []),
    ...(untried.length > 0
      ? [
          `whether members accept the renewed peer certificates of ${nameList(untried)}: restart one member alone to see that it joins again`,
        ]
      : peers.some(({ isRenewed }) => isRenewed)
        ? [hiddenSource]
        : []),
    // A certificate may be installed long after it became valid.
    ...peers.flatMap((peer) => {
      const doubt = !peer.isRenewed && doubtAbout(peer, peers);
      return doubt
        ? `whether ${peer.name} has ever started with its peer certificate, which ${doubt.flaw}: restart it alone to see that it joins again`
        : [];
    }),
    ...(peers.some(({ has }) => has(clientFile)) ? [hiddenClientFile] : []),
  ];
}

const addAuthority =
  'when the authority of the peer certificates expires: add it to the file in `--cacert`';
/** drill refuses `--cacert` for client ports without TLS. */
export const hiddenAuthority =
  'when the authority of the peer certificates expires, which no port shows';
export const hiddenClientAuthority =
  'when the authority of the client certificate expires: add it to the file in `--cacert`';
export const hiddenSource =
  'whether renewed peer certificates have the address from which their members connect, if it is not the announced one';
export const hiddenClientFile =
  'the certificates in `--peer-client-cert-file`, which no port shows';

export const verifiesClients = ({ needsCertificate, openMembers }: ClusterState): boolean =>
  needsCertificate !== false || openMembers !== undefined;

/** A single member has no use for its peer certificate. */
const certificatesInUse = ({ certificates: all = [], members }: ClusterState) =>
  all.filter(({ whose }) => members.length !== 1 || !whose.startsWith(peerCertificateOf('')));

/** k3s and RKE2 keep the authority of peers apart from that of clients. */
function lacksAuthority(state: ClusterState): boolean {
  const all = certificatesInUse(state);
  // States of older versions do not tell who signed.
  const hasAuthority = all.some(isAuthority);
  return all.some(
    ({ whose, endsAt, isAutomatic, isSigned = hasAuthority }) =>
      whose.startsWith(peerCertificateOf('')) && endsAt !== undefined && !isAutomatic && !isSigned,
  );
}

type Certificate = NonNullable<ClusterState['certificates']>[number];

const isAuthority = ({ whose }: Certificate): boolean => whose.endsWith(` the ${ofAuthority}`);

const unusable = ({ whose }: Certificate): Problem => ({
  severity: 'failure',
  why: `${whose} cannot be loaded: every new connection fails`,
  remedy: 'Check that its key belongs to it, and that etcd can read both files',
});

/** Members with their peer certificates. A healthy one that started with its certificate shows that it works. */
const peersIn = ({ members, certificates: all = [] }: ClusterState) =>
  members.flatMap((member) => {
    const { name, unhealthy, startedAtMs = Infinity, flags = [], commandLine = [] } = member;
    const own = all.find(({ whose }) => whose === peerCertificateOf(name));
    if (own === undefined || unhealthy !== undefined || members.length === 1) return [];
    // The start of a process is known to the second.
    const isNew = ({ beginsAt = '' }: Certificate): boolean =>
      Date.parse(beginsAt) > startedAtMs + 1000;
    const hasOldAuthority = own.isSigned && all.some((each) => isAuthority(each) && isNew(each));
    const has = (flag: RegExp): boolean => [...flags, ...commandLine].some((one) => flag.test(one));
    return { ...member, own, isRenewed: isNew(own), hasOldAuthority, has };
  });

type Peer = ReturnType<typeof peersIn>[number];

/** Whether its chain leads to the authority at which the other one ends. Undefined if one of them does not tell. */
function leadsTo({ issuers }: Certificate, other: Certificate): boolean | undefined {
  const top = other.issuers?.at(-1);
  return (
    top &&
    issuers?.some(({ name, keyId = top.keyId }) => name === top.name && keyId === (top.keyId ?? keyId)) // oxfmt-ignore
  );
}

/** What members refuse unless they were set up for it, which only a start with this certificate shows. */
function doubtAbout({ name, own, isRenewed, has }: Peer, peers: readonly Peer[]) {
  const tryIt = `restart ${name} alone to see that it joins again`;
  if (own.isForServersOnly && !has(clientFile))
    return {
      flaw: 'is for servers only',
      remedy: `${forBoth}. If members need no client certificate, ${tryIt}`,
    };
  const working = peers.filter((each) => !each.isRenewed && each.own !== own);
  const refusesSha1 = ({ version }: Peer) => supports(version, 'refusal of SHA-1 signatures');
  if (own.hasSha1 && peers.some(refusesSha1) && !working.some((each) => each.own.hasSha1))
    return {
      flaw: 'relies on a SHA-1 signature',
      remedy: 'Issue one with SHA-256 before any member restarts',
    };
  // Members may trust an intermediate authority that `--cacert` lacks.
  if (own.chainFlaw && !working.some((each) => each.own.chainFlaw === own.chainFlaw))
    return {
      flaw: own.chainFlaw,
      remedy: 'Issue one with a chain that `openssl verify` accepts before any member restarts',
    };
  if (!has(clientFile) && peers.some((each) => each.own !== own && refusesName(each, own)))
    return {
      flaw: `has the common name \`${own.commonName}\`, which is not in \`--peer-cert-allowed-cn\``,
      remedy: 'Issue one with an allowed name before any member restarts',
    };
  if (own.isInRotation) return undefined;
  // `--cacert` has both authorities during a rotation.
  const isOther = ({ own: theirs }: Peer): boolean =>
    theirs.isSigned && own.isSigned !== undefined ? !own.isSigned : leadsTo(own, theirs) === false;
  const isAlone =
    working.length > 0 ? working.every(isOther) : isRenewed && !own.isSigned && peers.some(isOther);
  return isAlone
    ? {
        flaw: 'has another authority than that of other members, or lacks an intermediate one',
        remedy: `Issue one from their authority, with its whole chain, before any member restarts. If they have trusted both since their start, ${tryIt}`,
      }
    : undefined;
}

function refusesName(peer: Peer, { commonName }: Certificate): boolean {
  const allowed = settingOf(peer, 'peer-cert-allowed-cn');
  if (!allowed || commonName === undefined) return false;
  return ![allowed, ...allowed.split(',')].includes(commonName);
}

/** Members keep their connections after a wrong renewal. `unhealthy-member` reports one that has lost them. */
function wronglyRenewed(state: ClusterState): Problem[] {
  const peers = peersIn(state);
  return peers.flatMap((peer) => {
    const { name, own, isRenewed } = peer;
    const refused = (flaw: string, remedy: string): Problem => ({
      severity: 'failure',
      member: name,
      why: `${own.whose} ${flaw}: other members refuse it when they connect again`,
      remedy,
    });
    if (own.onlyFor !== undefined)
      return refused(
        `is not for its address, only for ${own.onlyFor}`,
        `Issue a peer certificate for the address of ${name} before any member restarts`,
      );
    if (own.isForClientsOnly) return refused('is for clients only', forBoth);
    if (Date.parse(own.beginsAt ?? '') > Date.parse(state.takenAt ?? '') + clocksDifferMs)
      return refused(`is valid only from ${own.beginsAt}`, 'Restart no member before then');
    const doubt = isRenewed && doubtAbout(peer, peers);
    return doubt ? refused(`was renewed while ${name} ran, and ${doubt.flaw}`, doubt.remedy) : [];
  });
}

const clocksDifferMs = 60_000;
const forBoth =
  'Issue one for `serverAuth` and `clientAuth`, from an authority that allows both, before any member restarts';
const clientFile = /peer.client.cert.file/i;
const allowedNames = /peer.cert.allowed/i;

const removeFixtures =
  'etcd made it itself, and members do not verify it. For a new one, remove `fixtures` from the data directory of that member, and restart it';

function remedyFor(whose: string, prefixes: ClusterState['prefixes']): string {
  const isKubernetes = hasKubernetesKeys(prefixes);
  if (whose.endsWith(` ${ofAuthority}`))
    return `Renew it with the same key and subject, so that what it signed stays valid. Give it to all members and clients, and restart them one by one${isKubernetes ? '. Neither `kubeadm certs renew` nor a restart of k3s or RKE2 renews an authority' : ''}`;
  return isKubernetes ? howToRenew : 'Renew it';
}
