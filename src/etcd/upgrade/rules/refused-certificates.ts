import minorOf from 'semver/functions/minor.js';
import { listed, nameList } from '../../../lib/listed.ts';
import { neverAcceptsSha1, peersIn } from '../../diagnosis/peer-certificates.ts';
import {
  clientCertificate,
  ofAuthority,
  peerCertificateOf,
} from '../../diagnosis/read-certificates.ts';
import { settingOf } from '../../diagnosis/retention.ts';
import { verifiesClients } from '../../diagnosis/rules/certificates.ts';
import type { ClusterState } from '../../diagnosis/state.ts';
import { type Feature, supports } from '../../releases/features.ts';
import type { Rule } from '../rule.ts';

/** Certificates that work with the release of the members, and that `to` refuses. */
export const refusedCertificates: Rule = (state, to) =>
  [sha1, malformed, commasInNames].flatMap((rule) => rule(state, to));

/** The members that get this feature with the change. */
export const gaining = ({ members }: ClusterState, to: string, feature: Feature) =>
  members.filter(
    ({ version }) => version !== '' && supports(to, feature) && !supports(version, feature),
  );

/** Distributions build older releases with a newer Go, too, such as Debian's 3.4.23. */
const sha1: Rule = (state, to) => {
  // These members show that they stop below the weak signature. `doubtful-certificates` asks whether they started with it.
  const working = (state.members.every(neverAcceptsSha1) ? peersIn(state) : []).flatMap(
    ({ own, isRenewed }) => (isRenewed ? [] : own.whose),
  );
  const weak = (state.certificates ?? [])
    .filter(({ hasSha1 }) => hasSha1)
    .map(({ whose }) => whose)
    .filter((whose) =>
      whose === clientCertificate
        ? verifiesClients(state)
        : whose.startsWith(peerCertificateOf('')) &&
          state.members.length > 1 &&
          !working.includes(whose),
    );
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

const malformed: Rule = (state, to) => {
  const { certificates = [] } = state;
  const isRead = (whose: string): boolean =>
    whose.endsWith(` the ${ofAuthority}`)
      ? verifiesClients(state) || certificates.some(({ isSigned }) => isSigned)
      : !whose.startsWith(clientCertificate) || verifiesClients(state);
  return malformations.flatMap(({ rule, field, since, flaw, first }) => {
    if (gaining(state, to, since).length === 0) return [];
    const refused = certificates.flatMap((each) =>
      each[field] && isRead(each.whose) ? each.whose : [],
    );
    const why = `${listed(refused)} ${refused.length === 1 ? 'has' : 'have'} ${flaw}, which ${to} refuses`;
    return refused.length > 0 ? { rule, why, first } : [];
  });
};

const malformations = [
  {
    rule: 'negative-serials',
    field: 'hasNegativeSerial',
    since: 'refusal of negative serial numbers',
    flaw: 'a negative serial number',
    first: 'Issue new certificates with positive serial numbers.',
  },
  {
    rule: 'critical-extensions',
    field: 'hasCriticalHint',
    // The same release of Go began to refuse both.
    since: 'refusal of negative serial numbers',
    flaw: 'a key identifier or `authorityInfoAccess` that is marked critical',
    first: 'Issue new certificates in which these extensions are not critical.',
  },
  {
    rule: 'repeated-policies',
    field: 'hasRepeatedPolicy',
    since: 'refusal of repeated policies',
    flaw: 'the same policy twice in `certificatePolicies`',
    first: 'Issue new certificates that list each policy once.',
  },
] as const;

const commasInNames: Rule = (state, to) => {
  const names = (state.certificates ?? []).flatMap(({ commonName = '' }) =>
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
