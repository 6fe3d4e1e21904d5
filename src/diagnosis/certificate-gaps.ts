import { listed } from '../lib/listed.ts';
import { certificatesInUse, hasExpired, msLeft, verifiesClients, whose } from './certificates.ts';
import { startOf } from './members.ts';
import { doubtAbout, hasClientFile, isNew, peersIn } from './peer-certificates.ts';
import { type Gap, gapFor } from './rule.ts';
import { settingOf } from './settings.ts';
import type { Certificate, ClusterState, MemberState } from './state.ts';

const dayMs = 86_400_000;

/** What no port shows about certificates. The codes are names for `upgrade check --checked`. */
export const certificateGaps = (state: ClusterState): Gap[] => [
  ...unreadPorts(state),
  ...rareFeatures(state),
  ...unknownAuthorities(state),
  ...renewedAuthorities(state),
  ...untriedRenewals(state),
  ...hiddenFiles(state),
];

const gapIf = (isOpen: boolean, code: string, what: string): Gap[] =>
  isOpen ? [{ code, what }] : [];

/** Peer ports are often closed to everybody else. */
function unreadPorts(state: ClusterState): Gap[] {
  const unread = certificatesInUse(state).filter((each) => !each.endsAt && !each.isUnusable);
  const what = `${listed(unread.map(whose))}: run this where their ports can be reached`;
  return gapIf(unread.length > 0, 'certificate-ports', what);
}

function rareFeatures(state: ClusterState): Gap[] {
  const rare = certificatesInUse(state).filter(({ rareFeature }) => rareFeature);
  const features = listed([...new Set(rare.flatMap(({ rareFeature }) => rareFeature ?? []))]);
  const what = `whether etcd and its clients accept ${listed(rare.map(whose))}, with ${features} in the chain: try \`etcdctl\`, and restart one member`;
  return gapIf(rare.length > 0, 'rare-certificates', what);
}

/** k3s and RKE2 keep the authority of peers apart from that of clients. */
function unknownAuthorities(state: ClusterState): Gap[] {
  const all = certificatesInUse(state);
  const lacksAuthority = (role: Certificate['role']): boolean =>
    all.some((each) => each.role === role && each.endsAt && !each.isAutomatic && !each.isSigned);
  const add = 'add it to the file in `--cacert`';
  // drill refuses `--cacert` for client ports without TLS.
  const ofPeers = all.some(({ role }) => role === 'server')
    ? {
        code: 'peer-authority',
        what: `when the authority of the peer certificates expires: ${add}`,
      }
    : {
        code: 'hidden-peer-authority',
        what: 'when the authority of the peer certificates expires, which no port shows',
      };
  return [
    ...(lacksAuthority('peer') ? [ofPeers] : []),
    ...gapIf(
      lacksAuthority('server'),
      'server-authority',
      'when the authority of the server certificates expires: name the ports with TLS, and add `--cacert`',
    ),
    ...gapIf(
      lacksAuthority('client'),
      'client-authority',
      `when the authority of the client certificate expires: ${add}`,
    ),
  ];
}

function renewedAuthorities(state: ClusterState): Gap[] {
  const all = certificatesInUse(state);
  const trustsCacert = ({ name }: MemberState): boolean =>
    all.some(
      ({ role, member, isSigned }) =>
        isSigned && (role === 'client' || (role === 'peer' && member === name)),
    );
  const outdated = state.members
    .filter(trustsCacert)
    .filter((member) => all.some((each) => each.role === 'authority' && isNew(each, member)));
  return [
    ...gapIf(
      all.some((each) => each.role === 'copy' && msLeft(each, state) < dayMs),
      'expired-authority',
      'whether members trust a renewed authority, or another one: one in a chain has expired, or does within a day',
    ),
    ...gapFor(
      outdated,
      'renewed-authority',
      (names) =>
        `when the authority of ${names} expires: the one in \`--cacert\` is newer, and members read it only when they start`,
    ),
  ];
}

function untriedRenewals(state: ClusterState): Gap[] {
  const peers = peersIn(state);
  // Members refuse an expired certificate, and a restart would end the connections that still work.
  if (peers.some(({ own }) => hasExpired(own, state))) return [];
  // A certificate may be installed long after it became valid.
  const doubts = peers.flatMap((peer) => {
    const doubt = doubtAbout(peer, peers);
    if (doubt === undefined || (peer.isRenewed && doubt.isSure)) return [];
    return `whether ${peer.name} has ever started with its peer certificate, which ${doubt.flaw}: restart it alone to see that it joins again`;
  });
  return [
    ...gapFor(
      peers.filter(({ isRenewed }) => isRenewed),
      'renewed-certificates',
      (names) =>
        `whether members accept the renewed peer certificates of ${names}: only a restart shows that. Restart one at a time, and see that it joins again`,
    ),
    ...gapIf(
      peers.some(
        (peer) => startOf(peer) === undefined && peer.own.beginsAt && !peer.own.isAutomatic,
      ),
      'certificate-starts',
      'whether peer certificates were renewed since the members started, which `--on` reads',
    ),
    ...gapIf(doubts.length > 0, 'doubtful-certificates', doubts.join('; ')),
  ];
}

const hiddenFiles = (state: ClusterState): Gap[] => [
  ...gapIf(
    peersIn(state).some(hasClientFile),
    'peer-client-certificates',
    'the certificates in `--peer-client-cert-file`, which no port shows',
  ),
  ...gapIf(
    verifiesClients(state) && state.members.some((each) => settingOf(each, 'client-cert-file')),
    'gateway-certificates',
    'the certificates in `--client-cert-file`, which the HTTP gateway uses and no port shows',
  ),
  ...gapIf(
    state.members.some(hasRevocationList),
    'revoked-certificates',
    'whether a certificate in use is revoked: drill does not read the lists in `--peer-crl-file` and `--client-crl-file`',
  ),
];

export const hasRevocationList = (member: MemberState): boolean =>
  ['client-crl-file', 'peer-crl-file'].some((name) => settingOf(member, name));
