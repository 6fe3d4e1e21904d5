import type { EtcdTarget } from '../etcd/client.ts';
import { howToRenew } from '../etcd/explain-silence.ts';
import { instant } from '../lib/format.ts';
import { listed } from '../lib/listed.ts';
import type { Problem } from './rule.ts';
import { shownBy } from './shown-chain.ts';

/** A member that does not answer, and where its peers may reach it. */
export interface PeerPort {
  readonly name: string;
  readonly address: string;
}

/** Members that refuse each other serve no client after a restart, so only their peer ports show the certificates. */
export async function findExpiredPeers(ports: readonly PeerPort[]): Promise<Problem[]> {
  const found = await Promise.all(
    ports.map(async ({ name, address }) => {
      const { chain } = await shownBy({ address });
      const ended = chain.slice(0, 1).filter(({ validToDate }) => validToDate < new Date());
      return ended.map(({ validToDate }) => `${name} (${instant(validToDate.toISOString())})`);
    }),
  );
  if (found.flat().length === 0) return [];
  return [
    {
      code: 'expired-certificates',
      severity: 'failure',
      why: `the peer certificate has expired on ${listed(found.flat())}, so the other members refuse the connections`,
      remedy: `This needs no restore. ${howToRenew}. Do that on each of these members, for \`--peer-cert-file\` and also \`--cert-file\`. Then run \`drill diagnose\` again`,
    },
  ];
}

/** The peer port of a member of which only the client address is known, if it uses etcd's registered ports. */
export const usualPeerPort = ({ member, address, tls }: EtcdTarget): PeerPort[] =>
  tls && address.endsWith(':2379') ? [{ name: member, address: address.replace(/79$/, '80') }] : [];
