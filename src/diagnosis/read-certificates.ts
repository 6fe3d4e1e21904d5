import type { X509Certificate } from 'node:crypto';
import type { MemberInfo } from '../etcd/admin-answers.ts';
import type { EtcdTarget } from '../etcd/client.ts';
import { certificatesIn, isForServersOnly } from '../etcd/explain-silence.ts';
import { endpointOf, isOwnAddress, isWildcard } from '../etcd/endpoint.ts';
import {
  commonNameOf,
  isAutomatic,
  isFor,
  isForClientsOnly,
  isRoot,
  issuerOf,
  rareFeatureOf,
  shortLifetimeOf,
} from './certificate-fields.ts';
import { type CertificatePath, certificatePath } from './certificate-path.ts';
import { type Shown, shownBy, unreached } from './shown-chain.ts';
import type { Certificate } from './state.ts';

type Certificates = readonly X509Certificate[];

/** What a port shows, or what drill connects with. */
interface Chain extends Shown {
  readonly role: 'server' | 'peer' | 'client';
  readonly member?: string;
  readonly peerUrls?: readonly string[];
}
type Traced = Chain & CertificatePath;

/** The certificates of the members and of drill's client, and of the authorities behind them. */
export async function readCertificates(
  targets: readonly EtcdTarget[],
  listed: readonly MemberInfo[] = [],
): Promise<Certificate[]> {
  const given = (file: 'cert' | 'ca'): Certificates[] =>
    [...new Set(targets.flatMap(({ tls }) => tls?.[file]?.toString() ?? []))].map(certificatesIn);
  const shown = await Promise.all([
    ...targets.map((target) => serverChain(target, listed)),
    ...listed.map(peerChain),
  ]);
  const own = given('cert').map((chain): Chain => ({ role: 'client', chain, isUnusable: false }));
  const trusted = given('ca').flat();
  const traced = [...shown.filter((each) => each !== undefined), ...own].map((each) => ({
    ...each,
    ...certificatePath(each.chain, trusted),
  }));
  return [...traced.map((each) => leafOf(each, trusted)), ...authoritiesOf(traced, trusted)];
}

async function serverChain(
  target: EtcdTarget,
  listed: readonly MemberInfo[],
): Promise<Chain | undefined> {
  const port = { role: 'server', member: target.member } as const;
  if (target.tls !== undefined) return { ...port, ...(await shownBy(target)) };
  // Operators often use a plain port, and applications the announced one.
  const url = listed.find(({ name }) => name === target.member)?.clientUrls.find(isSecure);
  if (url === undefined) return undefined;
  const { address } = endpointOf(url, 'https');
  return { ...port, ...(leadsElsewhere(address, target) ? unreached : await shownBy({ address })) };
}

async function peerChain({ id, name, peerUrls }: MemberInfo): Promise<Chain | undefined> {
  const url = peerUrls.find(isSecure);
  if (url === undefined) return undefined;
  const shown = await shownBy({ address: new URL(url).host });
  return { role: 'peer', member: name || id, peerUrls, ...shown };
}

const isSecure = (url: string): boolean => url.startsWith('https:');

function leafOf(traced: Traced, trusted: Certificates): Certificate {
  const { role, member, chain, verified, isSigned, flaw, isUnusable, peerUrls } = traced;
  const [own] = chain;
  if (own === undefined) return { role, member, isUnusable };
  const known = { role, member, ...datesOf(own) };
  if (isAutomatic(own) && !isAmong(trusted, own)) return { ...known, isAutomatic: true };
  // Nobody verifies the signature of a root.
  const signed = verified.filter((each) => !isAmong(trusted, each) && !isRoot(each));
  const beginsAtMs = Math.max(...[own, ...signed].map((each) => each.validFromDate.getTime()));
  return {
    ...known,
    beginsAt: new Date(beginsAtMs).toISOString(),
    lifetimeMs: shortLifetimeOf(own),
    isSigned: trusted.length > 0 ? isSigned : undefined,
    isForServersOnly: verified.some(isForServersOnly),
    isForClientsOnly: verified.some(isForClientsOnly),
    hasSha1: signed.some(({ signatureAlgorithm = '' }) => /sha1/i.test(signatureAlgorithm)),
    chainFlaw: flaw,
    rareFeature: verified.map(rareFeatureOf).find(Boolean),
    ...(peerUrls && {
      commonName: commonNameOf(own),
      issuers: chain.map(issuerOf),
      onlyFor: namesOfOthers(own, peerUrls),
    }),
  };
}

const datesOf = ({ validFromDate, validToDate, serialNumber }: X509Certificate) => ({
  beginsAt: validFromDate.toISOString(),
  endsAt: validToDate.toISOString(),
  hasNegativeSerial: serialNumber.startsWith('-'),
});

/** Other members verify the host in a URL, and try the next URL if that fails. */
function namesOfOthers(certificate: X509Certificate, urls: readonly string[]): string | undefined {
  if (urls.some((url) => isFor(certificate, url))) return undefined;
  return certificate.subjectAltName ?? 'a common name, which Go ignores';
}

/** Those in `--cacert`, and those that come with a chain, each once. */
function authoritiesOf(traced: readonly Traced[], trusted: Certificates): Certificate[] {
  // Members may trust only the root, and not the renewed intermediate authority that drill was given.
  const outdated = traced
    .flatMap(({ chain }) => chain.slice(1))
    .filter((each) => !isRoot(each) && !isAmong(trusted, each) && wasRenewed(each, trusted));
  const all = [...traced.flatMap(({ path }) => path.slice(1)), ...outdated, ...trusted];
  const distinct = new Map(all.map((each) => [each.fingerprint256, each]));
  return [...distinct.values()].flatMap((authority) => {
    const users = traced.filter(({ path }) => isAmong(path, authority)).map(({ role }) => role);
    const isOutdated = isAmong(outdated, authority);
    if (users.length === 0 && !isOutdated && wasRenewed(authority, trusted)) return [];
    const role = isOutdated ? 'copy' : roleOf(authority, users, trusted);
    // Members read a renewed chain for each connection, but their authorities only when they start.
    const isReloaded = !isAmong(trusted, authority) && !isRoot(authority);
    return {
      role,
      ...datesOf(authority),
      isOfPeers: users.includes('peer'),
      lifetimeMs: isReloaded ? shortLifetimeOf(authority) : undefined,
      rareFeature: users.length === 0 ? rareFeatureOf(authority) : undefined,
    };
  });
}

function roleOf(
  authority: X509Certificate,
  users: readonly Chain['role'][],
  trusted: Certificates,
): Certificate['role'] {
  if (isAmong(trusted, authority)) return users.length > 0 ? 'authority' : 'spare-authority';
  if (isRoot(authority)) return 'copy';
  return users.every((role) => role === 'client') ? 'client-issuer' : 'intermediate';
}

const wasRenewed = (old: X509Certificate, trusted: Certificates): boolean =>
  trusted.some(
    ({ subject, publicKey, validToDate }) =>
      subject === old.subject && publicKey.equals(old.publicKey) && validToDate > old.validToDate,
  );

const isAmong = (all: Certificates, { fingerprint256 }: X509Certificate): boolean =>
  all.some((each) => each.fingerprint256 === fingerprint256);

/** The address that a member announces, if drill reached it at another one and its certificate is not for this one. */
export async function refusedAt(
  target: EtcdTarget,
  { clientUrls }: MemberInfo,
): Promise<{ readonly refusedAt?: string }> {
  const [url] = clientUrls;
  const { address } = endpointOf(url ?? '', 'http');
  const isElsewhere = isWildcard(address) || leadsElsewhere(address, target);
  const { tls } = target;
  const isVerified = tls?.serverName === undefined && tls?.rejectUnauthorized !== false;
  const isSecured = clientUrls.every((each) => each.startsWith('https:'));
  if (url === undefined || !isVerified || !isSecured || isElsewhere) return {};
  const [own] = (await shownBy(tls ? target : { address })).chain;
  if (!own || isAutomatic(own) || clientUrls.some((each) => isFor(own, each))) return {};
  // A proxy in between shows its own certificate.
  const [announced] = (await shownBy({ ...target, address })).chain;
  return announced?.fingerprint256 === own.fingerprint256 ? { refusedAt: url } : {};
}

/** Whether an announced address leads to this machine, although the member runs on another one. */
const leadsElsewhere = (announced: string, { address }: EtcdTarget): boolean =>
  isOwnAddress(announced) && !isOwnAddress(address);
