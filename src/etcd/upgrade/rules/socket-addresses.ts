import minorOf from 'semver/functions/minor.js';
import { listedAs } from '../../diagnosis/members.ts';
import type { Rule } from '../rule.ts';

/** Before 3.7, every announced URL needs a host and a port. */
export const socketAddresses: Rule = (state, to) => [
  ...sockets(state, to),
  ...withoutHost(state, to),
];

/** Only 3.3 accepts such a URL, which a template makes of an empty variable. */
const withoutHost: Rule = (state, to) =>
  (minorOf(to) > 3 ? state.members : []).flatMap(({ id, name, version }) => {
    const url = listedAs(state, { id })?.clientUrls.find((each) => /^https?:\/\/:/.test(each));
    if (url === undefined || !version.startsWith('3.3.')) return [];
    return {
      rule: 'socket-addresses',
      why: `${name} announces ${url}, without a host, which ${to} refuses`,
      first: 'Add its address in `--advertise-client-urls`, and restart the member.',
    };
  });

const sockets: Rule = (state, to) =>
  (minorOf(to) < 7 ? state.members : []).flatMap(({ id, name }) => {
    const { clientUrls = [], peerUrls = [] } = listedAs(state, { id }) ?? {};
    const url = [...clientUrls, ...peerUrls].find((each) => /^unixs?:(?!\/\/[^/]+:)/.test(each));
    if (url === undefined) return [];
    return {
      rule: 'socket-addresses',
      why: `${name} announces the socket ${url}, which ${to} refuses`,
      first:
        'Remove it from `--advertise-client-urls` and `--initial-advertise-peer-urls`, and restart the member. ' +
        'For a peer URL, also run `etcdctl member update`.',
    };
  });
