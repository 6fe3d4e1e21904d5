import minorOf from 'semver/functions/minor.js';
import { listed } from '../../../lib/listed.ts';
import type { Rule } from '../rule.ts';

/** Distributions build older releases with a newer Go, too, such as Debian's 3.4.23. */
export const sha1Certificates: Rule = ({ certificates = [], members }, to) => {
  const weak = certificates.filter(({ hasSha1 }) => hasSha1).map(({ whose }) => whose);
  if (weak.length === 0 || members.length === 1 || minorOf(to) < 4) return [];
  return [
    {
      rule: 'sha1-certificates',
      why: `${listed(weak)} ${weak.length === 1 ? 'relies' : 'rely'} on a SHA-1 signature, which etcd refuses if it is built with Go 1.18 or later, as all releases since 3.4.25 and 3.5.8 are`,
      first:
        'Issue the certificates of members, clients and intermediate authorities again with SHA-256.',
    },
  ];
};
