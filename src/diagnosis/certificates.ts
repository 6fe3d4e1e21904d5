import type { Certificate, ClusterState, MemberState } from './state.ts';

const clocksDifferMs = 60_000;

/** Its name in a sentence. */
export const whose = ({ role, member }: Certificate): string =>
  ({
    server: `the certificate of ${member}`,
    peer: `the peer certificate of ${member}`,
    client: 'the client certificate',
    'client-issuer': "the client certificate's issuer",
    intermediate: 'the certificate of an intermediate authority',
    copy: 'the certificate of an authority in a chain',
    authority: 'the certificate of the authority',
    'spare-authority': 'another authority in `--cacert`',
  })[role];

export const certificateOf = (
  { certificates }: ClusterState,
  role: 'server' | 'peer',
  { name }: MemberState,
): Certificate | undefined =>
  certificates.value?.find((each) => each.role === role && each.member === name);

/** Those without which something fails. A single member has no use for its peer certificate. */
export const certificatesInUse = (state: ClusterState): Certificate[] =>
  (state.certificates.value ?? []).filter((each) => {
    if (isOfClient(each)) return verifiesClients(state);
    return each.role === 'peer' ? state.members.length > 1 : each.role !== 'spare-authority';
  });

/** What only drill connects with. */
export const isOfClient = ({ role }: Certificate): boolean =>
  role === 'client' || role === 'client-issuer';

export const verifiesClients = ({ needsCertificate, openMembers }: ClusterState): boolean =>
  needsCertificate !== false || openMembers !== undefined;

/** Not a number if its port shows none. */
export const msLeft = ({ endsAt = '' }: Certificate, { takenAt }: ClusterState): number =>
  Date.parse(endsAt) - Date.parse(takenAt);

export const hasExpired = (certificate: Certificate | undefined, state: ClusterState): boolean =>
  certificate !== undefined && !certificate.isAutomatic && msLeft(certificate, state) <= 0;

export const isEarly = ({ beginsAt = '' }: Certificate, { takenAt }: ClusterState): boolean =>
  Date.parse(beginsAt) > Date.parse(takenAt) + clocksDifferMs;

export const issueAnew =
  'Issue one with SHA-256, and a chain that `openssl verify -x509_strict` accepts';

export const issueForBoth = (name: string): string =>
  `Issue a peer certificate for servers and clients (\`serverAuth\` and \`clientAuth\`), and restart ${name} with it`;
