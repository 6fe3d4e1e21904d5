import minorOf from 'semver/functions/minor.js';
import { listed, nameList } from '../../../lib/listed.ts';
import { isSwitchedOn } from '../../is-switched-on.ts';
import { fixesOf, hasFlaw } from '../../releases/releases.ts';
import { withoutFlags } from '../compare-members.ts';
import { distributionOf } from '../distribution.ts';
import { settingOf } from '../retention.ts';
import { judged, type Problem, type Rule } from '../rule.ts';
import type { ClusterState, MemberState } from '../state.ts';

/** Whether strangers are kept out, by users or by certificates. */
export const authentication: Rule = (state) => {
  const { hasAuth = 'unknown', needsCertificate, openMembers, withOpenV2, members } = state;
  // `different-data` reports it.
  if (state.withoutAuth) return { problems: [] };
  const plain = withPlainPort(state);
  if (withOpenV2 && (!needsCertificate || (hasAuth === true && plain.length > 0)))
    return {
      problems: [
        {
          severity: 'warning',
          why: `the v2 API of ${listed(withOpenV2)} answers without a login: authentication protects only the keys of the v3 API`,
          remedy:
            'Turn it off with `--enable-v2=false`. If clients need it, require certificates on every port with `--client-cert-auth` and `--trusted-ca-file`',
        },
      ],
    };
  const hasCertificates = needsCertificate === true && plain.length === 0;
  const bypasses = bypassedLogins(members);
  if (hasAuth === true && !(hasCertificates && bypasses.length > 0))
    return judged(
      bypasses,
      'clients of the v3 API have to log in',
      members.some(mayHideV2) && 'whether the v2 API answers on another port without a login',
    );
  if (hasCertificates)
    return judged(
      openPeerPorts(state),
      'clients need a certificate',
      members.some((each) => !each.settings && !settingOf(each, 'listen-client-urls')) &&
        withoutFlags(state),
    );
  if (hasAuth === 'unknown' || needsCertificate === undefined)
    return { unseen: 'whether clients have to log in' };
  if (needsCertificate)
    return {
      problems: [
        {
          severity: 'warning',
          why: `whoever reaches the plain client port of ${listed(plain)} may read and delete everything`,
          remedy: `Remove the \`http://\` addresses from \`--listen-client-urls\`${members.some(hasPlainGateway) ? ', `--listen-client-http-urls`' : ''} and \`--advertise-client-urls\``,
        },
      ],
    };
  return judged(
    [
      {
        severity: 'warning',
        why: `whoever reaches a client port${openMembers ? ` of ${listed(openMembers)}` : ''} may read and delete everything`,
        // API servers that log in as a user without the role root stop compacting.
        remedy: `Give all clients certificates, and require them on \`https://\` addresses with \`--client-cert-auth\` and \`--trusted-ca-file\`${distributionOf(state) ? '' : '. Or give them users, and turn on authentication (https://etcd.io/docs/latest/op-guide/authentication/rbac/)'}`,
      },
    ],
    '',
  );
};

const nested = 'GHSA-rfx7-8w68-q57q';

function bypassedLogins(members: ClusterState['members']): Problem[] {
  const open = members.filter(({ version }) => version !== '' && hasFlaw(version, nested));
  if (open.length === 0) return [];
  return [
    {
      severity: 'warning',
      why: `whoever reaches a client port of ${nameList(open)} may read and delete everything without a login, in a nested transaction (${nested})`,
      remedy: `Upgrade to a release with the fix, which came in ${listed(fixesOf(nested))}. Until then, require certificates on every port with \`--client-cert-auth\` and \`--trusted-ca-file\``,
    },
  ];
}

/** A port that does not show the command line may serve only gRPC, and another one HTTP. */
const mayHideV2 = (member: MemberState): boolean =>
  /^3\.[45]\./.test(member.version) &&
  member.commandLine === undefined &&
  (member.settings === undefined || isSwitchedOn(settingOf(member, 'enable-v2')));

/** The members that serve clients without TLS, too. */
function withPlainPort({ members, listed: all = [] }: ClusterState): string[] {
  const announcing = all.filter(({ clientUrls }) =>
    ['http:', 'https:'].every((scheme) => clientUrls.some((url) => url.startsWith(scheme))),
  );
  return [...new Set([...announcing, ...members.filter(servesPlainly)].map(({ name }) => name))];
}

/** drill cannot always see whether a member has a peer certificate. */
function openPeerPorts({ members, listed: all = [] }: ClusterState): Problem[] {
  const open = members.filter((member) => {
    const { id, version } = member;
    const urls =
      settingOf(member, 'listen-peer-urls') ??
      all.find((each) => each.id === id)?.peerUrls.join() ??
      '';
    return version !== '' && minorOf(version) < 6 && /http:/i.test(urls);
  });
  if (open.length === 0) return [];
  return [
    {
      severity: 'warning',
      why: `before 3.6, the plain peer port of ${listed(open.map(({ name }) => name))} lets anybody read and delete everything, unless the member has a peer certificate`,
      remedy:
        'Use TLS between the members, and require certificates with `--peer-client-cert-auth` and `--peer-trusted-ca-file`',
    },
  ];
}

const servesPlainly = (member: MemberState): boolean =>
  /http:/i.test(settingOf(member, 'listen-client-urls') ?? '') || hasPlainGateway(member);

const hasPlainGateway = (member: MemberState): boolean =>
  /http:/i.test(settingOf(member, 'listen-client-http-urls') ?? '') &&
  isSwitchedOn(settingOf(member, 'enable-grpc-gateway') ?? 'true');
