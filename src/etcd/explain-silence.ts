import { X509Certificate } from 'node:crypto';
import { DrillError, messageOf } from '../lib/errors.ts';
import { learnerRefusal } from './authorization.ts';
import { InAnotherCluster } from './by-cluster.ts';
import type { EtcdTarget } from './client.ts';
import { isOwnAddress } from './endpoint.ts';
import { needsLogin } from './error.ts';
import { routeTo } from './route.ts';

/** An address that did not answer. */
export interface Silence {
  readonly target: EtcdTarget;
  readonly error: unknown;
}

/** Why no member answers at these addresses, and what to do about it. `what`: if others do answer. */
export function explainSilence(silent: readonly Silence[], what = 'No member answers'): DrillError {
  const who = silent.map(({ target, error }) => `${target.address} (${messageOf(error)})`);
  const [remedy = usual] = silent.flatMap((each) => remedyFor(each) ?? []);
  return new DrillError(`${what}: ${who.join(', ')}. ${remedy}`, undefined, silent[0]?.error);
}

const usual =
  'Check that etcd is running, that these are client addresses, and the credentials (`--cacert`, `--cert`, `--key`, `--user`, or `tls` and `user` in the cluster file).';

const inPod =
  'Check that its pod runs, and read its log with `kubectl logs`. If drill found no client certificate or password, check that you may get its Secrets, or name them with `--secret`, `--cert` or `--user`.';

/** Members in pods, and behind a load balancer, announce addresses that work only there. */
export const nameEach =
  'Name each member in `--endpoints` by an address that leads to it from here, or run drill where their own addresses work. For pods, use `drill attach k8s:NAMESPACE/STATEFULSET`.';

/** Errors of servers that accept no connection without TLS, or without the right certificate. */
export const tlsRefusal = /alert|closed before|Protocol error/i;

const renewal =
  'with kubeadm by `kubeadm certs renew all` and a restart of the control plane on its host, with k3s and RKE2 by a restart of the server';

export const howToRenew = `Renew its certificate: ${renewal}`;

/** Tools issue all certificates at once, so members that were started again do not accept each other, either. */
const allExpired = `The certificate in \`--cert\` has expired, and maybe those of the members, which then refuse each other. Renew each: ${renewal}.`;

/** Needs neither a quorum nor a password. */
export const rescueFiles =
  'rebuild a backup from the data folders of the members with `drill rescue`, and restore that';

/** Seen with 3.4.23 and 3.7.3: the port accepts connections, but nothing is said. */
const withoutQuorum = `Check that etcd is running, and that this port is open. A member that was just started may not answer until it reaches a quorum: start the others, at the same addresses as before. If that does not help, read its log: their addresses in \`--initial-cluster\` may be wrong or link-local, or their peer certificates may have expired, be those of another member, or be for servers only. If all were just changed to \`https://\`, go back to \`http://\`, and change one at a time with \`etcdctl member update\`. If they are lost for good, or have new addresses, ${rescueFiles}.`;

const refusedHere = `Check that etcd is running, and that it serves clients on this port. If it stops again, read its log. If its data is damaged, and the others have no quorum, ${rescueFiles}.`;

const refused =
  'Check that etcd is running there, and that it serves clients on this port. By default it serves only its own machine: set `--listen-client-urls` and `--advertise-client-urls` to an address that others can reach.';

/** Issue 13134 of etcd, seen with 3.3.25. As a leader, such a member deletes no expired keys, either. */
export const refusesLogins = /invalid auth token/;
export const restartForLogins =
  'a member that joined a cluster with authentication may refuse every login until it is restarted';

/** The member accepted the connection, but needs a leader to issue a token. */
export const unansweredLogin = /could not authenticate.*(no answer within|timed out|no leader)/;

export const nameVoter = 'It is a learner: name a voting member in `--endpoints`.';

const anyUse = '2.5.29.37.0';
const clientAuth = '1.3.6.1.5.5.7.3.2';

/** Servers that demand a certificate refuse it. */
export function isForServersOnly(certificate: X509Certificate): boolean {
  // Absent in certificates for any use, whatever its type says.
  const uses: readonly string[] | undefined = certificate.keyUsage;
  return uses !== undefined && !uses.includes(clientAuth) && !uses.includes(anyUse);
}

/** What to do about an error of the connection; undefined if the error does not tell. */
export function remedyFor({ target, error }: Silence): string | undefined {
  const { address, tls } = target;
  const said = messageOf(error);
  if (needsLogin(said)) return 'Log in as root with `--user`, or with `user` in the cluster file.';
  if (learnerRefusal.test(said)) return nameVoter;
  if (refusesLogins.test(said)) return `Restart it: ${restartForLogins}.`;
  if (error instanceof InAnotherCluster)
    return 'It was started or restored on its own: `drill diagnose` says how to get it back.';
  if (routeTo(address)) return inPod;
  if (said.includes('ECONNREFUSED')) return isOwnAddress(address) ? refusedHere : refused;
  if (/ENOTFOUND|EAI_AGAIN/.test(said)) return `This machine does not know that name. ${nameEach}`;
  if (said.includes('authentication failed')) return 'Check the user and its password.';
  if (/wrong version number|packet length too long|before secure TLS/.test(said))
    return `This port may have no TLS: write \`http://${address}\` in \`--endpoints\` or the cluster file, and leave out the certificates.`;
  if (said.includes('certificate has expired') && tls?.ca && hasOnlyExpired(tls.ca))
    return 'The authority in `--cacert` has expired, and new certificates from it do not help: renew its own, for all members and clients. To look at the cluster before, add `--insecure-skip-tls-verify`.';
  const ofCertificate = certificateRemedy(said);
  if (ofCertificate !== undefined) return `${ofCertificate}.`;
  return handshakeRemedy(said, target);
}

/** What to do if the member says nothing, or ends the connection before it answers. */
function handshakeRemedy(said: string, { tls }: EtcdTarget): string | undefined {
  const isSilent = /no (connection|answer) within/.test(said);
  if (!isSilent && !tlsRefusal.test(said)) return undefined;
  if (tls?.cert && new X509Certificate(tls.cert).validToDate < new Date()) return allExpired;
  if (isSilent) return withoutQuorum;
  if (tls?.cert && (said.includes('alert certificate expired') || isTooNew(tls.cert)))
    return `It takes the certificate in \`--cert\`, valid from ${new X509Certificate(tls.cert).validFromDate.toISOString()}, for expired or not yet valid. ${checkClocks}, and whether the authority of the member has expired.`;
  // A port of etcd with TLS closes the connection instead.
  if (tls === undefined && said.includes('Protocol error'))
    return 'This port speaks HTTP, but not gRPC: it may serve only metrics, as 2381 does with kubeadm. Name the port for clients, usually 2379, with `https://` if it has TLS.';
  if (tls === undefined)
    return 'This port may need TLS: write `https://`, and name its authority with `--cacert`, or `ca` in the cluster file. If it is that of `--listen-client-http-urls`, name the one for gRPC instead.';
  // The port for peers accepts the same certificates, and then closes the connection.
  const orPort = said.includes('alert')
    ? ''
    : ' Or this is the port for peers, usually 2380: name the one for clients.';
  if (tls.cert === undefined)
    return `It requires a client certificate: add \`--cert\` and \`--key\`, or \`cert\` and \`key\` in the cluster file.${orPort}`;
  return isForServersOnly(new X509Certificate(tls.cert))
    ? 'The certificate in `--cert` is for servers only: use one that is valid for clients.'
    : `It refuses the client certificate: use one that its own authority has signed, and that is still valid. If an intermediate authority signed it, append the certificate of that one to the file.${orPort}`;
}

const inPem = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

export const certificatesIn = (file: Buffer | string): X509Certificate[] =>
  (file.toString().match(inPem) ?? []).map((pem) => new X509Certificate(pem));

const isTooNew = (cert: Buffer): boolean => new X509Certificate(cert).validFromDate > new Date();

const checkClocks = 'Check the clocks of this machine, of the member, and where it was issued';

const hasOnlyExpired = (file: Buffer): boolean =>
  certificatesIn(file).every(({ validToDate }) => validToDate < new Date());

export const forOtherAddresses = /altnames|cert's (list|CN)|contain a DNS name/;

/** Flaws for which Go refuses a certificate, as OpenSSL does. */
export const refusedByAll = /digest algorithm too weak|unhandled critical extension/;

/** OpenSSL's other reasons. It may be stricter than Go. */
const otherFlaws = /certificate key too weak|invalid CA|path length|key usage does not/;

/** What to do if this machine rejects the certificate of a member; undefined for other errors. */
export function certificateRemedy(said: string): string | undefined {
  // With an authority, the error ends with `in certificate chain`.
  if (/self.signed certificate(?! in)/.test(said))
    return 'No authority signed its certificate, as with `--auto-tls`: name that certificate in `--cacert`, or accept any with `--insecure-skip-tls-verify`';
  if (/unable to|self.signed certificate|certificate signature failure/.test(said))
    return 'Another authority signed its certificate, perhaps an intermediate one: name that with `--cacert`, or `ca` in the cluster file';
  if (forOtherAddresses.test(said))
    return 'Its certificate is for other addresses: use one of those, or issue a new certificate';
  if (/un(?:suitable|supported) certificate purpose/.test(said))
    return 'Its server certificate (`--cert-file`) is not marked for servers, or its signer is no authority: issue one with the extended key usage `serverAuth` and without `nsCertType`, signed by a certificate with `CA:TRUE`';
  if (said.includes('certificate is not yet valid'))
    return `Its certificate is valid only in the future. ${checkClocks}`;
  if (/certificate has expired/.test(said))
    return `${howToRenew}. To look at the cluster before, add \`--insecure-skip-tls-verify\``;
  if (said.includes('subtree violation'))
    return 'The name constraints of its authority forbid a name or address in its certificate, or its subject, which clients in Go ignore: issue one without that, or from another authority';
  if (refusedByAll.test(said) || otherFlaws.test(said))
    return 'Its certificate, or that of its authority, is too weak or malformed: issue a new one, with SHA-256 and a key of at least 2048 bits';
  return undefined;
}
