import { listed } from '../../../lib/listed.ts';
import { howToRenew } from '../../explain-silence.ts';
import { hasKubernetesKeys } from '../distribution.ts';
import { ofAuthority, peerCertificateOf } from '../read-certificates.ts';
import { judged, type Problem, type Rule } from '../rule.ts';
import type { ClusterState } from '../state.ts';

const dayMs = 86_400_000;
const soonMs = 14 * dayMs;

/** Certificates of members and clients that have expired, or soon will, and those that members will refuse. */
export const certificates: Rule = (state) => {
  const { certificates: all, takenAt, prefixes } = state;
  if (all === undefined || takenAt === undefined) return { unseen: 'the certificates' };
  if (all.length === 0) return { passed: 'no certificate is used' };
  const left = all
    .flatMap(({ whose, endsAt, isAutomatic }) =>
      endsAt === undefined
        ? []
        : { whose, endsAt, isAutomatic, leftMs: Date.parse(endsAt) - Date.parse(takenAt) },
    )
    .toSorted((a, b) => a.leftMs - b.leftMs);
  const soon = left.filter(({ leftMs }) => leftMs <= soonMs);
  const unread = all.filter(({ endsAt }) => endsAt === undefined).map(({ whose }) => whose);
  const misnamed = forOtherAddresses(state);
  if (soon.length + misnamed.length === 0 && unread.length > 0)
    return { unseen: `${listed(unread)}: run this where their ports can be reached` };
  return judged(
    [
      ...misnamed,
      ...soon.map(({ whose, endsAt, isAutomatic, leftMs }): Problem => {
        const days = Math.floor(leftMs / dayMs);
        const when =
          leftMs < 0
            ? 'has expired'
            : days === 0
              ? 'expires within a day'
              : `expires in ${days} days`;
        return {
          severity: days < 1 && !isAutomatic ? 'failure' : 'warning',
          why: `${whose} ${when} (${endsAt.slice(0, 10)})`,
          remedy: isAutomatic ? removeFixtures : remedyFor(whose, prefixes),
        };
      }),
    ],
    `the first certificate expires on ${left[0]?.endsAt.slice(0, 10)}`,
  );
};

/** Members keep their connections after a wrong renewal. `unhealthy-member` reports one that has lost them. */
const forOtherAddresses = ({ members, certificates: all = [] }: ClusterState): Problem[] =>
  members.flatMap(({ name, unhealthy }) => {
    const { whose, onlyFor } = all.find((each) => each.whose === peerCertificateOf(name)) ?? {};
    if (onlyFor === undefined || unhealthy !== undefined || members.length === 1) return [];
    return {
      severity: 'failure',
      member: name,
      why: `${whose} is not for its address, only for ${onlyFor}: other members refuse it when they connect again`,
      remedy: `Issue a peer certificate for the address of ${name} before any member restarts`,
    };
  });

const removeFixtures =
  'etcd made it itself, and members do not verify it. For a new one, remove `fixtures` from the data directory of that member, and restart it';

function remedyFor(whose: string, prefixes: ClusterState['prefixes']): string {
  const isKubernetes = hasKubernetesKeys(prefixes);
  if (whose.endsWith(` ${ofAuthority}`))
    return `Renew it with the same key and subject, so that what it signed stays valid. Give it to all members and clients, and restart them one by one${isKubernetes ? '. Neither `kubeadm certs renew` nor a restart of k3s or RKE2 renews an authority' : ''}`;
  return isKubernetes ? howToRenew : 'Renew it';
}
