import { howToRenew } from '../explain-silence.ts';
import { hasKubernetesKeys } from './distribution.ts';
import { ofAuthority } from './read-certificates.ts';
import type { Problem } from './rule.ts';
import type { ClusterState } from './state.ts';

export const removeFixtures =
  'etcd made it itself, and members do not verify it. For a new one, remove `fixtures` from the data directory of that member, and restart it';

export function remedyFor(
  whose: string,
  prefixes: ClusterState['prefixes'],
  lifetimeMs: number,
): string {
  const isKubernetes = hasKubernetesKeys(prefixes);
  if (whose.endsWith(` ${ofAuthority}`) && lifetimeMs === Infinity)
    return `Renew it with the same key and subject, so that what it signed stays valid. Give it to all members and clients, and restart them one by one${isKubernetes ? '. Neither `kubeadm certs renew` nor a restart of k3s or RKE2 renews an authority' : ''}`;
  return isKubernetes ? howToRenew : 'Renew it';
}

/** It may be left from a rotation, or have signed the certificates of other clients. */
export function unusedAuthority(
  all: NonNullable<ClusterState['certificates']>,
  soonMs: number,
): Problem[] {
  const endsAt = all.find((each) => each.unusedEndsAt)?.unusedEndsAt;
  if (endsAt === undefined || Date.parse(endsAt) > soonMs) return [];
  return [
    {
      severity: 'warning',
      why: `another authority in \`--cacert\` is valid only until ${endsAt.slice(0, 10)}, and drill cannot see whether clients depend on it`,
      remedy: 'If clients still use it, renew it. Otherwise remove it from the file',
    },
  ];
}
