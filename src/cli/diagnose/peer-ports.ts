import { describeMember } from '../../cluster/external/describe/describe-member.ts';
import type { MemberLocation } from '../../cluster/external/identify-members.ts';
import { type PeerPort, usualPeerPort } from '../../diagnosis/expired-peers.ts';
import { DrillError, ifForUser } from '../../lib/errors.ts';

/** The peer ports with TLS. Their host is that of the client port, because this machine may not know the announced name. */
export async function peerPortsOf(places: readonly MemberLocation[]): Promise<PeerPort[]> {
  const ports = places.map(async (place) => {
    const member = await describeMember(place).catch(ifForUser);
    if (member instanceof DrillError) return usualPeerPort(place.target);
    const port = member.peerUrls.map((url) => /^https:.*(:\d+)$/.exec(url)?.[1]).find(Boolean);
    if (port === undefined) return [];
    return [{ name: member.name, address: place.target.address.replace(/:\d+$/, port) }];
  });
  return (await Promise.all(ports)).flat();
}
