import { listedAs } from '../../diagnosis/members.ts';
import { urlFlags } from '../../diagnosis/read-command-line.ts';
import { settingOf } from '../../diagnosis/settings.ts';
import { hasBrackets } from '../../endpoint.ts';
import type { Rule } from '../rule.ts';
import { gaining } from './refused-certificates.ts';

/** Templates for dual stack put every host in brackets. */
export const bracketedAddresses: Rule = (state, to) =>
  gaining(state, to, 'refusal of brackets without IPv6').flatMap((member) => {
    const info = listedAs(state, member);
    const urls = ['initial-cluster', ...urlFlags].map((name) => settingOf(member, name));
    if (!info?.hasBrackets && !urls.some((each = '') => hasBrackets(each))) return [];
    return {
      rule: 'bracketed-addresses',
      why: `${member.name} has a URL with an IPv4 address or a name in brackets, which ${to} refuses`,
      first:
        'Remove these brackets from all its URLs. For a peer URL, also run `etcdctl member update`.',
    };
  });
