import { listed as list } from '../../lib/listed.ts';
import {
  announcesItself,
  endpointOf,
  isLoopback,
  isOwnAddress,
  isWildcard,
} from '../../etcd/endpoint.ts';
import { distributionOf } from '../distribution.ts';
import { defineRule, type Problem } from '../rule.ts';
import type { ClusterState, Listed } from '../state.ts';

/** Many clients replace their endpoints by those in the member list. */
export const announcedAddress = defineRule({
  name: 'announced-address',
  summary: 'Clients can use the addresses that members announce',
  needs: [],
  judge(state, members) {
    // With k0s, each serves only the API server on its own machine.
    if (distributionOf(state))
      return {
        passed:
          'the names of its keys or members suggest Kubernetes, whose API servers do not use the addresses in the member list',
      };
    const refused = members.flatMap(({ name, refusedAt }) =>
      refusedAt === undefined ? [] : refusedByClients(name, refusedAt),
    );
    const wrong = state.listed.filter((info) => misleads(state, info));
    return {
      problems: wrong.length === 0 ? refused : [...refused, leadsHome(wrong)],
      passed: 'no member announces only a wildcard, or only a loopback address to other machines',
    };
  },
});

/** No client can use a wildcard. Loopback is right for a cluster that serves only its own machine. */
function misleads({ members, listed }: ClusterState, info: Listed): boolean {
  const { endpoint, machine } = members.find(({ id }) => id === info.id) ?? {};
  const hasOthers =
    listed.length > 1 && info.peerUrls.some((url) => !isLoopback(new URL(url).host));
  const isRemote = endpoint !== undefined && !isOwnAddress(endpointOf(endpoint, 'http').address);
  const isAnywhere = info.clientUrls.some((url) => isWildcard(endpointOf(url, 'http').address));
  const isContained = machine?.value?.hasOwnNetwork === true;
  return announcesItself(info) && (hasOthers || isRemote || isAnywhere || isContained);
}

function leadsHome(wrong: readonly Listed[]): Problem {
  const urls = [...new Set(wrong.flatMap(({ clientUrls }) => clientUrls))];
  return {
    code: 'own-machine',
    severity: 'warning',
    why: `${list(wrong.map(({ name }) => name))} ${wrong.length === 1 ? 'announces' : 'announce'} ${list(urls)} to clients, which leads them to their own machine`,
    remedy: `Set \`--advertise-client-urls\` to ${wrong.length === 1 ? 'an address that clients can reach, and restart it' : 'addresses that clients can reach, and restart these members one by one'}`,
  };
}

export const refusedByClients = (name: string, url: string, evidence = url): Problem => ({
  code: 'refused-address',
  severity: 'warning',
  member: name,
  why: `clients refuse ${name}, because its server certificate is not for the address that it announces (${evidence})`,
  remedy: `Issue a server certificate (\`--cert-file\`) for ${new URL(url).hostname}, and restart ${name}. That of another member does not work`,
});
