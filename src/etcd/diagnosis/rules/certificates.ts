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
  const wrong = [
    ...all.filter(({ isUnusable }) => isUnusable).map(unusable),
    ...wronglyRenewed(state),
  ];
  if (soon.length + wrong.length === 0 && unread.length > 0)
    return { unseen: `${listed(unread)}: run this where their ports can be reached` };
  const authority = unseenAuthority(state);
  if (soon.length + wrong.length === 0 && authority !== undefined) return { unseen: authority };
  return judged(
    [
      ...wrong,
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

/** A peer port does not show its authority, which k3s and RKE2 keep apart from that of clients. */
export function unseenAuthority({ certificates: all = [] }: ClusterState): string | undefined {
  // States of older versions do not tell who signed.
  const hasAuthority = all.some(({ whose }) => whose.endsWith(` the ${ofAuthority}`));
  return all.some(
    ({ whose, endsAt, isAutomatic, isSigned = hasAuthority }) =>
      whose.startsWith(peerCertificateOf('')) && endsAt !== undefined && !isAutomatic && !isSigned,
  )
    ? 'when the authority of the peer certificates expires, because it is not in `--cacert`'
    : undefined;
}

type Certificate = NonNullable<ClusterState['certificates']>[number];

const unusable = ({ whose }: Certificate): Problem => ({
  severity: 'failure',
  why: `${whose} cannot be loaded: every new connection fails`,
  remedy: 'Check that its key belongs to it, and that etcd can read both files',
});

/** Members keep their connections after a wrong renewal. `unhealthy-member` reports one that has lost them. */
function wronglyRenewed({ members, certificates: all = [] }: ClusterState): Problem[] {
  const ofPeers = members.map(({ name }) =>
    all.find((each) => each.whose === peerCertificateOf(name)),
  );
  return members.flatMap(
    ({ name, unhealthy, startedAtMs = Infinity, flags = [], commandLine = [] }, index) => {
      const own = ofPeers[index];
      if (own === undefined || unhealthy !== undefined || members.length === 1) return [];
      const refused = (flaw: string, remedy: string): Problem => ({
        severity: 'failure',
        member: name,
        why: `${own.whose} ${flaw}: other members refuse it when they connect again`,
        remedy,
      });
      if (own.onlyFor !== undefined)
        return refused(
          `is not for its address, only for ${own.onlyFor}`,
          `Issue a peer certificate for the address of ${name} before any member restarts`,
        );
      // A healthy member that started with this certificate shows that it works.
      if (!(Date.parse(own.beginsAt ?? '') > startedAtMs)) return [];
      const tryIt = `restart ${name} alone to see that it joins again`;
      if (own.isForServersOnly && ![...flags, ...commandLine].some((each) => clientFile.test(each)))
        return refused(
          `was renewed while ${name} ran, and is for servers only`,
          `Issue one for \`serverAuth\` and \`clientAuth\` before any member restarts. If members need no client certificate, ${tryIt}`,
        );
      if (own.isSigned === false && ofPeers.some((each) => each?.isSigned))
        return refused(
          `was renewed while ${name} ran, by another authority than that of other members`,
          `Issue one from their authority before any member restarts. If they have trusted both since their start, ${tryIt}`,
        );
      return [];
    },
  );
}

const clientFile = /peer.client.cert.file/i;

const removeFixtures =
  'etcd made it itself, and members do not verify it. For a new one, remove `fixtures` from the data directory of that member, and restart it';

function remedyFor(whose: string, prefixes: ClusterState['prefixes']): string {
  const isKubernetes = hasKubernetesKeys(prefixes);
  if (whose.endsWith(` ${ofAuthority}`))
    return `Renew it with the same key and subject, so that what it signed stays valid. Give it to all members and clients, and restart them one by one${isKubernetes ? '. Neither `kubeadm certs renew` nor a restart of k3s or RKE2 renews an authority' : ''}`;
  return isKubernetes ? howToRenew : 'Renew it';
}
