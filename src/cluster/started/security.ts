import type { Access } from '../../etcd/client.ts';
import { type Passwords, applicationUser } from '../../etcd/enable-auth.ts';
import { newPassword } from '../../lib/new-password.ts';
import type { CertificateAuthority } from '../certificate-authority.ts';
import type { ClusterSpec } from '../spec.ts';
import type { Subject, Validity } from './authority.ts';

/** How clients reach the members of a cluster, and what each member needs for it. */
export interface Security {
  /** Only with authentication. Clients with a certificate do not need them. */
  readonly passwords: Passwords | undefined;
  /** For whoever administers the cluster. */
  readonly root: Access;
  /** For clients that need only the keys of the load. */
  readonly application: Access;
  /** The files in `accessFolder` of a member that is reached at `hosts`; none without TLS and authentication. */
  filesFor(name: string, hosts: readonly string[]): Promise<Readonly<Record<string, Buffer>>>;
  /** Absent without TLS. */
  readonly authority?: CertificateAuthority;
}

/**
 * Creates certificates and passwords as the spec asks. They exist only in this process and in the containers.
 * `credentials` are of a user in restored data, which always has TLS.
 */
export async function createSecurity(
  { tls = false, auth = false }: ClusterSpec,
  credentials?: Access['credentials'],
): Promise<Security> {
  const passwords = auth ? { root: newPassword(), application: newPassword() } : undefined;
  if (!tls) {
    const accessOf = (user: string, password?: () => string): Access =>
      password ? { credentials: { user, password } } : {};
    return {
      passwords,
      root: accessOf('root', passwords?.root),
      application: accessOf(applicationUser, passwords?.application),
      filesFor: async () => (passwords ? { password: Buffer.from(passwords.root()) } : {}),
    };
  }
  // Loaded only if it is needed, because it takes a while.
  const [{ createAuthority }, { clientWith }] = await Promise.all([
    import('./authority.ts'),
    import('./flawed-certificates.ts'),
  ]);
  let authority = await createAuthority('etcd-ca');
  let next = authority;
  let trusted = [authority.ca];
  let validity: Validity | undefined;
  const issue = (subject: Subject) =>
    authority.issue({ ...subject, ...(validity && { validity }) });
  /** Connections read it whenever they are opened, so all clients renew their certificates at once. */
  const [root, application]: [RenewableTls, RenewableTls] = [{ serverName }, { serverName }];
  const renewClients = async (hosts: readonly string[] = []): Promise<void> => {
    const ca = Buffer.concat(trusted);
    // With authentication, the common name is the user.
    Object.assign(root, { ca, ...(await issue({ commonName: 'root', hosts })) });
    Object.assign(application, {
      ca,
      ...(await issue({ commonName: applicationUser, hosts })),
    });
  };
  await renewClients();
  return {
    passwords,
    root: { tls: root, ...(credentials && { credentials }) },
    application: { tls: application },
    async filesFor(name, hosts) {
      const member = await issue({
        commonName: name,
        hosts: [...hosts, '127.0.0.1', serverName],
      });
      const { cert, key } = root;
      return {
        'ca.pem': Buffer.concat(trusted),
        'member.pem': member.cert,
        'member-key.pem': member.key,
        'revoked.crl': authority.revocations,
        ...(cert && key && { 'root.pem': cert, 'root-key.pem': key }),
      };
    },
    authority: {
      renewClients,
      async trustNext() {
        next = await createAuthority('etcd-ca-next');
        trusted = [authority.ca, next.ca];
      },
      useNext() {
        authority = next;
      },
      retireOld() {
        trusted = [authority.ca];
      },
      acceptAnyName() {
        Object.assign(root, { checkServerIdentity: () => undefined });
      },
      signingKey: () => authority.key,
      expireAt(notAfter) {
        validity = notAfter && { notBefore: new Date(Date.now() - hourMs), notAfter };
      },
      clientWith: (hosts, flaw) => clientWith(authority, hosts, flaw),
    },
  };
}

const hourMs = 3_600_000;

/** In every member's certificate, besides its addresses. */
const serverName = 'localhost';

interface RenewableTls {
  readonly serverName: string;
  ca?: Buffer;
  cert?: Buffer;
  key?: Buffer;
}

/** The access of `root` from the files of a member. */
export function accessFrom(files: Readonly<Record<string, Buffer>>): Access {
  const { 'ca.pem': ca, 'root.pem': cert, 'root-key.pem': key, password } = files;
  const text = password?.toString();
  return {
    ...(ca && cert && key && { tls: { ca, cert, key } }),
    ...(text && { credentials: { user: 'root', password: () => text } }),
  };
}
