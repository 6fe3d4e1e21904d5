import { listed as list } from '../../lib/listed.ts';
import { isLoopback } from '../../etcd/endpoint.ts';
import { defineRule, type Problem } from '../rule.ts';

/** Without TLS, everybody in the network can read and change the data. */
export const tls = defineRule({
  name: 'tls',
  summary: 'Clients and peers use TLS',
  needs: [],
  judge({ listed }) {
    const isOpen = (urls: readonly string[]): boolean => urls.some((url) => /^http:/i.test(url));
    // A single member keeps etcd's default, `http://localhost:2380`, and never uses it.
    const isUsed = (url: string): boolean =>
      listed.length > 1 || !isLoopback(url.replace(/^\w+:\/\//, ''));
    const open = [
      ...(listed.some(({ clientUrls }) => isOpen(clientUrls)) ? ['clients'] : []),
      ...(listed.some(({ peerUrls }) => isOpen(peerUrls.filter(isUsed))) ? ['other members'] : []),
    ];
    if (open.length === 0)
      return {
        passed: 'no member announces an address with plain http to clients or other members',
      };
    const problem: Problem = {
      code: 'plain-http',
      severity: 'warning',
      why: `members talk to ${list(open)} without TLS: the network can read and change everything`,
      remedy: `Give the members certificates (https://etcd.io/docs/latest/op-guide/security/)${open.includes('other members') ? `. ${inTurn}` : ''}`,
    };
    return { problems: [problem] };
  },
});

/** Members read each other's addresses from the member list, which no flag changes. */
const inTurn =
  'Members lose each other if only their flags say `https://`. First restart each with its peer certificate; then, one member at a time, run `etcdctl member update`, and restart it with the new `--listen-peer-urls`';
