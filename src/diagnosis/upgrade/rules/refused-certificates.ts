import minorOf from 'semver/functions/minor.js';
import { listed, nameList } from '../../../lib/listed.ts';
import { certificatesInUse, whose } from '../../certificates.ts';
import { peersIn } from '../../peer-certificates.ts';
import { settingOf } from '../../settings.ts';
import { type Feature, supports } from '../../../etcd/releases/features.ts';
import type { Facts, MemberFacts, Rule } from '../rule.ts';

/** Certificates that work with the release of the members, and that `to` refuses. */
export const refusedCertificates: Rule = (state, to) =>
  [sha1, negativeSerials, commasInNames].flatMap((rule) => rule(state, to));

/** The members that get this feature with the change. */
export const gaining = ({ members }: Facts, to: string, feature: Feature) =>
  members.filter(
    ({ version }) => version !== '' && supports(to, feature) && !supports(version, feature),
  );

/** Distributions build older releases with a newer Go, too, such as Debian's 3.4.23. */
const sha1: Rule = (state, to) => {
  // These members show that they stop below the weak signature. `doubtful-certificates` asks whether they started with it.
  const working = (state.members.every(neverAcceptsSha1) ? peersIn(state) : []).flatMap(
    ({ own, isRenewed }) => (isRenewed ? [] : own),
  );
  const weak = certificatesInUse(state)
    .filter((each) => each.hasSha1 && each.role !== 'server' && !working.includes(each))
    .map(whose);
  if (weak.length === 0 || minorOf(to) < 4) return [];
  return [
    {
      rule: 'sha1-certificates',
      why: `${listed(weak)} ${weak.length === 1 ? 'relies' : 'rely'} on a SHA-1 signature, which etcd refuses if it is built with Go 1.18 or later, as all releases since 3.4.25 and 3.5.8 are`,
      first:
        'Issue the certificates of members, clients and intermediate authorities again with SHA-256.',
    },
  ];
};

/** Before, `GODEBUG=x509sha1=1` allowed it. The same release of Go began to refuse both. */
const neverAcceptsSha1 = ({ version }: MemberFacts): boolean =>
  version !== '' && supports(version, 'refusal of repeated policies');

const negativeSerials: Rule = (state, to) => {
  const refused = certificatesInUse(state).filter(({ hasNegativeSerial }) => hasNegativeSerial);
  if (refused.length === 0 || gaining(state, to, 'refusal of negative serial numbers').length === 0)
    return [];
  return [
    {
      rule: 'negative-serials',
      why: `${listed(refused.map(whose))} ${refused.length === 1 ? 'has' : 'have'} a negative serial number, which ${to} refuses`,
      first: 'Issue new certificates with positive serial numbers.',
    },
  ];
};

const commasInNames: Rule = (state, to) => {
  const names = (state.certificates.value ?? []).flatMap(({ commonName = '' }) =>
    commonName.includes(',') ? commonName : [],
  );
  const splitting = gaining(state, to, 'lists of allowed names').filter((member) =>
    names.includes(settingOf(member, 'peer-cert-allowed-cn') ?? ''),
  );
  if (splitting.length === 0 || state.members.length === 1) return [];
  return [
    {
      rule: 'allowed-names',
      why: `\`--peer-cert-allowed-cn\` of ${nameList(splitting)} contains a comma: ${to} reads it as a list, and refuses the other members`,
      first: 'Remove the flag until all peer certificates have a common name without a comma.',
    },
  ];
};
