import { formatDuration } from '../../../lib/duration.ts';
import { listed, nameList } from '../../../lib/listed.ts';
import { remedyFor, removeFixtures, unusedAuthority } from '../certificate-remedies.ts';
import { flawedChains } from '../flawed-chains.ts';
import {
  addAuthority,
  hiddenAuthority,
  hiddenClientAuthority,
  hiddenClientFile,
  hiddenGatewayFile,
  hiddenRenewal,
  hiddenRevocations,
  hiddenServerAuthority,
} from '../hidden-certificates.ts';
import {
  type Certificate,
  clientFile,
  doubtAbout,
  hasExpired,
  isNew,
  isUndated,
  peersIn,
  unusable,
  wronglyRenewed,
} from '../peer-certificates.ts';
import {
  clientCertificate,
  ofAuthority,
  peerCertificateOf,
  serverCertificateOf,
} from '../read-certificates.ts';
import { settingOf } from '../retention.ts';
import { judged, type Problem, type Rule } from '../rule.ts';
import type { ClusterState, MemberState } from '../state.ts';

const dayMs = 86_400_000;
const soonMs = 14 * dayMs;

/** Certificates of members and clients that have expired, or soon will, and those that members will refuse. */
export const certificates: Rule = (state) => {
  const { certificates: all, takenAt, prefixes } = state;
  if (all === undefined || takenAt === undefined) return { unseen: 'the certificates' };
  if (all.every(({ endsAt }) => !endsAt) && certificatesInUse(state).length === 0)
    return { passed: 'no announced address uses a certificate' };
  const left = all
    .flatMap(({ endsAt, ...each }) =>
      endsAt === undefined
        ? []
        : { ...each, endsAt, leftMs: Date.parse(endsAt) - Date.parse(takenAt) },
    )
    .toSorted((a, b) => a.leftMs - b.leftMs);
  const soon = left.filter(({ leftMs }) => leftMs <= soonMs);
  const wrong = [
    ...all.filter(({ isUnusable }) => isUnusable).map(unusable),
    ...flawedChains(state),
    ...wronglyRenewed(state),
    ...unusedAuthority(all, Date.parse(takenAt) + soonMs),
  ];
  return judged(
    [
      ...wrong,
      ...soon.map((certificate): Problem => {
        const { whose, endsAt, isAutomatic, leftMs, lifetimeMs = Infinity } = certificate;
        const days = Math.floor(leftMs / dayMs);
        const when =
          leftMs < 0
            ? 'has expired'
            : days === 0
              ? 'expires within a day'
              : `expires in ${days} ${days === 1 ? 'day' : 'days'}`;
        const isUsed = whose.startsWith(clientCertificate)
          ? verifiesClients(state)
          : certificatesInUse(state).some((each) => each.whose === whose);
        // Tools renew a certificate before three quarters of its time have passed.
        const mayBeRenewed = leftMs > lifetimeMs / 4;
        const unless =
          mayBeSpare(certificate, state) ??
          (mayBeRenewed
            ? `, unless a tool renews it: it is valid for only ${formatDuration(lifetimeMs)}`
            : '');
        return {
          severity: days < 1 && isUsed && !isAutomatic && !unless ? 'failure' : 'warning',
          why: `${whose} ${when} (${endsAt.slice(0, 10)})${unless}`,
          remedy: isAutomatic ? removeFixtures : remedyFor(whose, prefixes, lifetimeMs),
        };
      }),
    ],
    `the first certificate that drill saw in use expires on ${left[0]?.endsAt.slice(0, 10)}`,
    uncheckedCertificates(state)
      .map(({ what }) => what)
      .join('; '),
  );
};

/** Why members may not need this authority, as the end of a sentence. */
function mayBeSpare(authority: Certificate, state: ClusterState): string | undefined {
  if (authority.isCopy)
    return ', unless members trust a renewed one: drill saw only a copy in a chain';
  // An intermediate authority on the only way to `--cacert` counts as needed: its chain may have been installed after the start.
  const outliving = peersIn(state).filter(
    ({ own, startedAtMs = 0, isRenewed }) =>
      startedAtMs > Date.parse(authority.endsAt ?? '') &&
      !isRenewed &&
      (!own.isSigned || isAuthority(authority)),
  );
  return authority.isOfPeers && outliving.length === state.members.length
    ? '. Members refuse it, unless they trust another one: all have started since, perhaps with another chain'
    : undefined;
}

/**
 * What ports do not show, each with its name for `upgrade check --checked`. Open connections outlive a renewal, so a healthy
 * member proves only the certificate with which it started.
 */
export function uncheckedCertificates(state: ClusterState): { name: string; what: string }[] {
  // Peer ports are often closed to everybody else.
  const unread = certificatesInUse(state).flatMap(({ whose, endsAt, isUnusable }) =>
    endsAt === undefined && !isUnusable ? whose : [],
  );
  const peers = peersIn(state);
  // Members refuse an expired certificate, and a restart would end the connections that still work.
  const restartable = peers.some(({ own }) => hasExpired(own, state)) ? [] : peers;
  const renewed = restartable.filter(({ isRenewed }) => isRenewed);
  const takesCacert = certificatesInUse(state).some(
    ({ whose }) => !whose.startsWith(peerCertificateOf('')),
  );
  const client = state.certificates?.find(({ whose }) => whose === clientCertificate);
  const trustsCacert = ({ name }: MemberState): boolean =>
    peers.some((peer) => peer.name === name && peer.own.isSigned) ||
    (client !== undefined && client.isSigned !== false && verifiesClients(state));
  const outdated = state.members.filter(
    (member) =>
      trustsCacert(member) &&
      state.certificates?.some((each) => isAuthority(each) && isNew(each, member)),
  );
  // A certificate may be installed long after it became valid.
  const doubts = restartable.flatMap((peer) => {
    const doubt = doubtAbout(peer, peers);
    return doubt && !(peer.isRenewed && doubt.isSure)
      ? `whether ${peer.name} has ever started with its peer certificate, which ${doubt.flaw}: restart it alone to see that it joins again`
      : [];
  });
  const hasOldCopy = state.certificates?.some(
    (each) =>
      mayBeSpare(each, state) &&
      Date.parse(each.endsAt ?? '') < Date.parse(state.takenAt ?? '') + dayMs,
  );
  return Object.entries({
    'certificate-ports':
      unread.length > 0 && `${listed(unread)}: run this where their ports can be reached`,
    'peer-authority': lacksAuthority(state) && (takesCacert ? addAuthority : hiddenAuthority),
    'server-authority':
      state.certificates?.some(
        ({ whose, isSigned }) => whose.startsWith(serverCertificateOf('')) && isSigned === false,
      ) && hiddenServerAuthority,
    'expired-authority':
      hasOldCopy &&
      'whether members trust a renewed authority, or another one: one in a chain has expired, or does within a day',
    'client-authority':
      client?.isSigned === false && verifiesClients(state) && hiddenClientAuthority,
    'renewed-authority':
      outdated.length > 0 &&
      `when the authority that ${nameList(outdated)} trust${outdated.length === 1 ? 's' : ''} expires: the one in \`--cacert\` is newer, and members read it only when they start`,
    'renewed-certificates':
      renewed.length > 0 &&
      `whether members accept the renewed peer certificates of ${nameList(renewed)}: only a restart shows that. Restart one at a time, and see that it joins again`,
    'certificate-starts': peers.some(isUndated) && hiddenRenewal,
    'doubtful-certificates': doubts.join('; '),
    'peer-client-certificates': peers.some(({ has }) => has(clientFile)) && hiddenClientFile,
    'gateway-certificates':
      verifiesClients(state) &&
      state.members.some((each) => settingOf(each, 'client-cert-file')) &&
      hiddenGatewayFile,
    'revoked-certificates': state.members.some(hasRevocationList) && hiddenRevocations,
  }).flatMap(([name, what]) => (what ? { name, what } : []));
}

export const hasRevocationList = (member: MemberState): boolean =>
  ['client-crl-file', 'peer-crl-file'].some((name) => settingOf(member, name));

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

const isAuthority = ({ whose }: Certificate): boolean => whose.endsWith(` the ${ofAuthority}`);
