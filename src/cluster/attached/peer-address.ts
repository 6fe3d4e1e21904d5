import { isIPv4 } from 'node:net';
import type { MemberInfo } from '../../etcd/admin-answers.ts';
import { isOwnAddress } from '../../etcd/endpoint.ts';
import { listed } from '../../lib/listed.ts';
import { hostIn } from '../../lib/own-address.ts';
import type { Session } from '../session.ts';

/** The URL at which the other machines reach a member. etcd sorts them, so a loopback address may come first. */
export const peerUrlOf = ({ peerUrls }: MemberInfo): string =>
  peerUrls.find((url) => !isOwnAddress(new URL(url).host)) ?? peerUrls[0] ?? '';

/** A member's address as its peers see it: that of its connections to them, or else `usual`, or that in `peerUrl`. */
export async function peerAddressOf(
  session: Pick<Session, 'run'>,
  peerUrl: string,
  usual?: string,
): Promise<string> {
  const addresses = await addressesInUse(session, peerUrl);
  return addresses.find(isIPv4) ?? (usual || new URL(peerUrl).hostname);
}

/**
 * Why a network fault would miss the peer traffic of a member, although probes verify it: a name may resolve to IPv6, and
 * an etcd that listens on a second address still dials from the first. A second cluster on the same port looks alike,
 * and the fault would hit it, too.
 */
export async function whyMissPeers(
  session: Pick<Session, 'run'>,
  peerUrl: string,
): Promise<string | undefined> {
  const addresses = await addressesInUse(session, peerUrl);
  if (addresses.length <= 1 && addresses.every(isIPv4)) return undefined;
  return `its machine talks to etcd peers from ${listed(addresses)}, and network faults need a single IPv4 address`;
}

async function addressesInUse({ run }: Pick<Session, 'run'>, peerUrl: string): Promise<string[]> {
  const { port } = new URL(peerUrl);
  const { stdout } = await run(
    `ss -Htn state established '( sport = ${port} or dport = ${port} )'`,
  );
  const own = stdout
    .matchAll(/^\d+\s+\d+\s+(\S+):\d+\s/gm)
    .map(([, host = '']) => host.replaceAll(/::ffff:|[[\]]/g, ''))
    .filter((address) => !isOwnAddress(`${hostIn(address)}:${port}`));
  return [...new Set(own)].toSorted();
}
