import { serverCertificateOf } from './read-certificates.ts';
import type { Problem } from './rule.ts';
import type { ClusterState } from './state.ts';

export const issueAnew = 'Issue one with a chain that `openssl verify -x509_strict` accepts';

/** Server certificates that drill's own connections accept, although Go does not. */
export const flawedChains = ({ members, certificates = [] }: ClusterState): Problem[] =>
  members.flatMap(({ name, id }) => {
    const { whose, chainFlaw } =
      certificates.find((each) => each.whose === serverCertificateOf(name)) ?? {};
    if (id === undefined || chainFlaw === undefined) return [];
    const why = `${whose} ${chainFlaw}, so etcdctl and other clients in Go refuse it`;
    return { severity: 'failure', member: name, why, remedy: issueAnew };
  });
