import type { X509Certificate } from 'node:crypto';
import type { MemberInfo } from '../admin-answers.ts';
import type { EtcdTarget } from '../client.ts';
import { certificatesIn, isForServersOnly } from '../explain-silence.ts';
import { endpointOf, isOwnAddress, isWildcard } from '../endpoint.ts';
import {
  commonNameOf,
  encodedNames,
  hasUnknownSignature,
  isAutomatic,
  isFor,
  isForClientsOnly,
  isRoot,
  issuerOf,
  malformationsOf,
  shortLifetimeOf,
} from './certificate-fields.ts';
import { certificatePath } from './certificate-path.ts';
import { readAuthorities } from './read-authorities.ts';
import { answersWithinMs, shownBy, unreached } from './shown-chain.ts';
import type { ClusterState } from './state.ts';

/** Bundles keep authorities that expired long ago. Whoever depended on one has noticed by then. */
const forgottenAfterMs = 14 * 86_400_000;

/** How the names of the certificates of authorities end. */
export const ofAuthority = 'authority';

/** The certificate that drill connects with. */
export const clientCertificate = 'the client certificate';

export const serverCertificateOf = (name: string): string => `the certificate of ${name}`;

export const peerCertificateOf = (name: string): string => `the peer certificate of ${name}`;

/** The certificates of members and clients, and when they end. */
export async function readCertificates(
  targets: readonly EtcdTarget[],
  listed: readonly MemberInfo[] = [],
): Promise<NonNullable<ClusterState['certificates']>> {
  const given = (file: 'cert' | 'ca'): X509Certificate[][] =>
    [...new Set(targets.flatMap(({ tls }) => tls?.[file]?.toString() ?? []))].map(certificatesIn);
  const ports = [
    ...targets.flatMap((target) => {
      const whose = serverCertificateOf(target.member);
      if (target.tls !== undefined) return { ...target, whose };
      // Operators often use a plain port, and applications the announced one.
      const { clientUrls = [] } = listed.find(({ name }) => name === target.member) ?? {};
      const url = clientUrls.find((each) => each.startsWith('https:'));
      if (url === undefined) return [];
      const { address } = endpointOf(url, 'https');
      return { address: leadsElsewhere(address, target) ? undefined : address, tls: {}, whose };
    }),
    // It may be another one, and without it a member loses the others.
    ...listed.flatMap(({ id, name, peerUrls }) => {
      const url = peerUrls.find((each) => each.startsWith('https:'));
      return url
        ? { address: new URL(url).host, tls: {}, whose: peerCertificateOf(name || id) }
        : [];
    }),
  ];
  const answers = new Map(
    await Promise.all(
      ports.map(
        async ({ whose, address, ...port }) =>
          [whose, address === undefined ? unreached : await shownBy({ ...port, address })] as const,
      ),
    ),
  );
  const shown = [...answers].map(([whose, { chain }]) => [whose, chain] as const);
  const own = given('cert').map((chain) => [clientCertificate, chain] as const);
  const trusted = given('ca').flat();
  const paths = [...shown, ...own].map(([whose, chain]) => ({
    whose,
    ...certificatePath(chain, trusted),
  }));
  const isTrusted = ({ fingerprint256 }: X509Certificate): boolean =>
    trusted.some((each) => each.fingerprint256 === fingerprint256);
  // During a rotation, the file also contains a CA that signed no certificate in use.
  const used = trusted.filter((each) =>
    paths.some(({ path }) => path.some(({ raw }) => raw.equals(each.raw))),
  );
  const isRenewed = (old: X509Certificate): boolean =>
    trusted.some(
      (each) =>
        encodedNames(each).subject === encodedNames(old).subject &&
        each.publicKey.equals(old.publicKey) &&
        (each.ca || !old.ca) &&
        each.validToDate > old.validToDate &&
        each.validFromDate.getTime() <= Math.max(Date.now(), old.validToDate.getTime()),
    );
  const isUnseen = used.length === 0 && shown.every(([, chain]) => chain.length === 0);
  const authorities = (isUnseen ? trusted.filter((each) => !isRenewed(each)) : used).map(
    (each) => [`the certificate of the ${ofAuthority}`, each] as const,
  );
  const unused = trusted.filter((each) => authorities.every(([, one]) => one !== each));
  const [unusedEndsAt] = unused
    .filter(
      (each) => !isRenewed(each) && each.validToDate.getTime() > Date.now() - forgottenAfterMs,
    )
    .map(({ validToDate }) => validToDate.toISOString())
    .toSorted();
  // Members and clients send them along with their own.
  const sentAlong = paths.flatMap(({ path }) => path.slice(1));
  // Members may trust only the root, and not the renewed intermediate that drill was given.
  const outdated = shown
    .flatMap(([, chain]) => certificatePath(chain, trusted.filter(isRoot)).path.slice(1))
    .filter((each) => !isRoot(each) && isRenewed(each));
  const ofMembers = paths.flatMap(({ whose, path }) => (whose === clientCertificate ? [] : path));
  const ofPeers = paths.flatMap(({ whose, path }) =>
    whose.startsWith(peerCertificateOf('')) ? path : [],
  );
  const nameInChain = (each: X509Certificate): string =>
    [...ofMembers, ...outdated].some(({ raw }) => raw.equals(each.raw))
      ? `the certificate of ${isRoot(each) ? 'a root' : 'an intermediate'} ${ofAuthority}`
      : `${clientCertificate}'s ${isRoot(each) ? 'root' : 'issuer'}`;
  const intermediate = new Map(
    [...sentAlong, ...outdated]
      .filter((each) => !isTrusted(each))
      .map((each) => [each.fingerprint256, [nameInChain(each), each] as const]),
  );
  // Nobody verifies the signature of a root.
  const hasSha1 = (each: X509Certificate): boolean =>
    /sha1/i.test(each.signatureAlgorithm ?? '') && !isTrusted(each) && !isRoot(each);
  const peers = ports.flatMap(({ whose, address }) => {
    const { chain = [] } = answers.get(whose) ?? {};
    const isPeer = whose.startsWith(peerCertificateOf(''));
    return isPeer && address && chain.length > 0 ? { whose, address, chain } : [];
  });
  const rotating = await inRotation(peers);
  // Other connections of drill have verified the chain.
  const unverified = targets.filter(({ tls }) => !tls || tls.rejectUnauthorized === false);
  const hidesRoot = (whose: string): boolean =>
    unverified.some(({ member }) => whose === serverCertificateOf(member)) &&
    !answers.get(whose)?.chain.some(isRoot);
  const leaves = paths.map(({ whose, path, ...found }) => [whose, path[0], found] as const);
  return [...leaves, ...intermediate.values(), ...authorities].map(
    ([whose, certificate, found]) => {
      const { verified = [], isSigned, flaw } = found ?? {};
      const peer = listed.find(({ id, name }) => whose === peerCertificateOf(name || id));
      if (certificate === undefined)
        return { whose, ...(answers.get(whose)?.isUnusable && { isUnusable: true }) };
      const ending = {
        whose,
        endsAt: certificate.validToDate.toISOString(),
        ...malformationsOf(certificate),
        ...(isTrusted(certificate) && unusedEndsAt && { unusedEndsAt }),
        ...(isTrusted(certificate) &&
          unused.some(isMalformed) && { hasNegativeSerialInFile: true }),
      };
      if (isAutomatic(certificate) && !isTrusted(certificate))
        return { ...ending, isAutomatic: true };
      const sent = [certificate, ...verified.filter((each) => !isTrusted(each) && !isRoot(each))];
      const beginsAtMs = Math.max(...sent.map(({ validFromDate }) => validFromDate.getTime()));
      // Members read a renewed chain for each connection, but their authorities only when they start.
      const isReloaded = found !== undefined || (!isTrusted(certificate) && !isRoot(certificate));
      return {
        ...ending,
        ...(isReloaded && shortLifetimeOf(certificate)),
        ...(!found &&
          (isRoot(certificate) || isRenewed(certificate)) &&
          !isTrusted(certificate) && { isCopy: true }),
        ...(!found &&
          ofPeers.some(({ raw }) => raw.equals(certificate.raw)) && { isOfPeers: true }),
        ...((peer || isTrusted(certificate) || (found && beginsAtMs > Date.now())) && {
          beginsAt: new Date(beginsAtMs).toISOString(),
        }),
        ...(peer && trusted.length > 0 && { isSigned }),
        ...((whose === clientCertificate || hidesRoot(whose)) && !isSigned && { isSigned: false }),
        ...(flaw && (peer || isSigned || hasUnknownSignature(certificate)) && { chainFlaw: flaw }),
        ...(peer && {
          commonName: commonNameOf(certificate),
          issuers: answers.get(whose)?.chain.map(issuerOf),
        }),
        ...(peer && rotating && { isInRotation: rotating.includes(whose) }),
        ...(peer && namesOfOthers(certificate, peer)),
        ...(verified.some(hasSha1) && { hasSha1: true }),
        ...(peer && verified.some(isForServersOnly) && { isForServersOnly: true }),
        ...(whose !== clientCertificate &&
          verified.some(isForClientsOnly) && { isForClientsOnly: true }),
      };
    },
  );
}

/** The peer certificates whose authority every member trusts, if they come from several, and every member lists its authorities. */
async function inRotation(
  peers: readonly { whose: string; address: string; chain: readonly X509Certificate[] }[],
): Promise<string[] | undefined> {
  const tops = peers.flatMap(({ chain }) => chain.slice(-1).map(issuerOf));
  const count = new Set(tops.map(({ name, keyId }) => `${name} ${keyId}`)).size;
  if (count < 2) return undefined;
  const lists = await Promise.all(
    peers.map(({ address }) => readAuthorities(address, answersWithinMs)),
  );
  if (lists.some((names) => names.length === 0)) return undefined;
  const leadsTo = (name: Buffer) => (peer: (typeof peers)[number]) =>
    peer.chain.some(({ raw }) => raw.includes(name));
  // Tools give all their authorities the same name, so a member must list as many as are in use.
  const trustsAll = (names: readonly Buffer[]): boolean =>
    names.filter((name) => peers.some(leadsTo(name))).length >= count;
  return peers
    .filter((peer) =>
      lists.every((names) => trustsAll(names) && names.some((name) => leadsTo(name)(peer))),
    )
    .map(({ whose }) => whose);
}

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

/** Other members verify the host in a URL, and try the next URL if that fails. */
function namesOfOthers(
  certificate: X509Certificate,
  { peerUrls }: MemberInfo,
): { readonly onlyFor?: string } {
  return peerUrls.some((url) => isFor(certificate, url))
    ? {}
    : { onlyFor: certificate.subjectAltName ?? 'a common name, which Go ignores' };
}

const isMalformed = (each: X509Certificate): boolean =>
  Object.keys(malformationsOf(each)).length > 0;
