import { type Certificate, isEarly } from './peer-certificates.ts';
import { serverCertificateOf } from './read-certificates.ts';
import type { Problem } from './rule.ts';
import type { ClusterState } from './state.ts';

export const issueAnew =
  'Issue one with SHA-256, and a chain that `openssl verify -x509_strict` accepts';

/** Server certificates that Go refuses. drill's own connections accept more, or use another port. */
export const flawedChains = (state: ClusterState): Problem[] =>
  state.members.flatMap(({ name, id }) => {
    const own = state.certificates?.find(({ whose }) => whose === serverCertificateOf(name));
    if (id === undefined || own === undefined) return [];
    const [flaw, remedy = issueAnew] = flawOf(own, state) ?? [];
    const why = flaw
      ? `${own.whose} ${flaw}, so etcdctl and other clients in Go refuse it`
      : own.hasSha1 &&
        `${own.whose} comes with a SHA-1 signature, which clients in Go refuse since 1.18 if they have to verify it`;
    return why ? { severity: flaw ? 'failure' : 'warning', member: name, why, remedy } : [];
  });

function flawOf(own: Certificate, state: ClusterState): [flaw: string, remedy: string] | undefined {
  if (own.chainFlaw !== undefined) return [own.chainFlaw, issueAnew];
  if (own.isForClientsOnly)
    return ['is for clients only', 'Issue one for `serverAuth`, from an authority that allows it'];
  if (isEarly(own, state))
    return [`is valid only from ${own.beginsAt}`, 'Use the previous one until then'];
  return undefined;
}
