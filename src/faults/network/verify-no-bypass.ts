import { peerTrafficOf } from '../../cluster/external/peer-address.ts';
import { FaultNotVerified } from '../../cluster/fault.ts';
import { portOf } from './iptables-rules.ts';
import { isDown, type Link } from './member-links.ts';

/** A network fault knows one IPv4 address of each member. If the name of a peer has others, etcd may reconnect to them. */
export async function verifyNoBypass(all: readonly Link[]): Promise<void> {
  // Members that drill starts have a single address.
  const links = all.filter(({ from, to }) =>
    [from, to].every((member) => !member.isRemovable && !isDown(member)),
  );
  const members = new Set(links.flatMap(({ from, to }) => [from, to]));
  const traffic = new Map(
    await Promise.all(
      [...members].map(async (member) => {
        const peerUrl = `http://${member.address}:${portOf.peer}`;
        const { own, to, from } = await peerTrafficOf(member.session, peerUrl);
        return [member, { own, ends: [...to, ...from] }] as const;
      }),
    ),
  );
  for (const { from, to } of links.flatMap((link) => [link, { from: link.to, to: link.from }])) {
    const ends = traffic.get(from)?.ends ?? [];
    const bypass = traffic.get(to)?.own.find((own) => own !== to.address && ends.includes(own));
    if (bypass)
      throw new FaultNotVerified(
        `${from.name} reaches ${to.name} at ${bypass}, but the fault affects only ${to.address}. Use IPv4 addresses in the peer URLs`,
      );
  }
}
