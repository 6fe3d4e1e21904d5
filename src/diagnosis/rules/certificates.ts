import { formatDuration } from '../../lib/duration.ts';
import { amount } from '../../lib/format.ts';
import { howToRenew } from '../../etcd/explain-silence.ts';
import { certificateGaps } from '../certificate-gaps.ts';
import {
  certificateOf,
  certificatesInUse,
  isEarly,
  isOfClient,
  issueAnew,
  msLeft,
  whose,
} from '../certificates.ts';
import { hasKubernetesKeys } from '../distribution.ts';
import { answering } from '../members.ts';
import { unusable, wrongPeerCertificates } from '../peer-certificates.ts';
import { defineRule, type Problem } from '../rule.ts';
import type { Certificate, ClusterState, MemberState } from '../state.ts';

const dayMs = 86_400_000;
const soonMs = 14 * dayMs;

/** Certificates of members and clients that have expired, or soon will, and those that members or clients refuse. */
export const certificates = defineRule({
  name: 'certificates',
  summary: 'Certificates are valid, accepted, and not about to expire',
  needs: ['certificates'],
  judge(state) {
    const all = state.certificates.value;
    const dated = all
      .filter(({ endsAt }) => endsAt !== undefined)
      .toSorted((a, b) => msLeft(a, state) - msLeft(b, state));
    if (dated.length === 0 && certificatesInUse(state).length === 0)
      return { passed: 'no announced address uses a certificate' };
    const first = dated.find(({ role }) => role !== 'spare-authority');
    return {
      problems: [
        ...all.filter(({ isUnusable }) => isUnusable).map(unusable),
        ...answering(state).flatMap((member) => refusedByGo(state, member)),
        ...wrongPeerCertificates(state),
        ...dated.filter((each) => endsSoon(each, state)).map((each) => ending(each, state)),
      ],
      gaps: certificateGaps(state),
      passed: `the first certificate that drill saw in use expires on ${first?.endsAt?.slice(0, 10)}`,
    };
  },
});

/** drill's own connections accept more server certificates than clients in Go do, or use another port. */
function refusedByGo(state: ClusterState, member: MemberState): Problem[] {
  const own = certificateOf(state, 'server', member);
  if (own === undefined) return [];
  const refused = (code: string, flaw: string, remedy: string): Problem => ({
    code,
    severity: 'failure',
    member: member.name,
    why: `${whose(own)} ${flaw}, so etcdctl and other clients in Go refuse it`,
    remedy,
  });
  if (own.chainFlaw !== undefined) return [refused('flawed-chain', own.chainFlaw, issueAnew)];
  if (own.isForClientsOnly)
    return [
      refused(
        'clients-only',
        'is for clients only',
        'Issue one for `serverAuth`, from an authority that allows it',
      ),
    ];
  if (isEarly(own, state))
    return [
      refused(
        'not-yet-valid',
        `is valid only from ${own.beginsAt}`,
        'Use the previous one until then',
      ),
    ];
  if (!own.hasSha1) return [];
  const why = `${whose(own)} comes with a SHA-1 signature, which clients in Go refuse since 1.18 if they have to verify it`;
  return [{ code: 'sha1', severity: 'warning', member: member.name, why, remedy: issueAnew }];
}

/** Bundles keep authorities that expired long ago. Whoever depended on one has noticed by then. */
function endsSoon(certificate: Certificate, state: ClusterState): boolean {
  const ms = msLeft(certificate, state);
  return ms <= soonMs && (certificate.role !== 'spare-authority' || ms > -soonMs);
}

function ending(certificate: Certificate, state: ClusterState): Problem {
  const ms = msLeft(certificate, state);
  const unless = mayNotMatter(certificate, ms);
  const isNeeded = certificatesInUse(state).includes(certificate) && !certificate.isAutomatic;
  return {
    code: isOfClient(certificate) ? 'client-expires' : 'expires',
    severity: ms < dayMs && isNeeded && !unless ? 'failure' : 'warning',
    why: `${whose(certificate)} ${when(ms)} (${certificate.endsAt?.slice(0, 10)})${unless}`,
    remedy: howToReplace(certificate, state),
  };
}

function when(ms: number): string {
  if (ms < 0) return 'has expired';
  return ms < dayMs
    ? 'expires within a day'
    : `expires in ${amount(Math.floor(ms / dayMs), 'day')}`;
}

/** As the end of a sentence. */
function mayNotMatter({ role, lifetimeMs = Infinity }: Certificate, ms: number): string {
  if (role === 'copy')
    return ', unless members trust a renewed one: drill saw only a copy in a chain';
  if (role === 'spare-authority') return ', and drill cannot see whether clients depend on it';
  // Tools renew a certificate before three quarters of its time have passed.
  return ms > lifetimeMs / 4
    ? `, unless a tool renews it: it is valid for only ${formatDuration(lifetimeMs)}`
    : '';
}

function howToReplace({ role, isAutomatic, lifetimeMs }: Certificate, state: ClusterState): string {
  if (isAutomatic)
    return 'etcd made it itself, and members do not verify it. For a new one, remove `fixtures` from the data directory of that member, and restart it';
  if (role === 'spare-authority')
    return 'If clients still use it, renew it. Otherwise remove it from the file';
  const isKubernetes = hasKubernetesKeys(state);
  if (['authority', 'intermediate', 'copy'].includes(role) && lifetimeMs === undefined)
    return `Renew it with the same key and subject, so that what it signed stays valid. Give it to all members and clients, and restart them one by one${isKubernetes ? '. Neither `kubeadm certs renew` nor a restart of k3s or RKE2 renews an authority' : ''}`;
  return isKubernetes ? howToRenew : 'Renew it';
}
