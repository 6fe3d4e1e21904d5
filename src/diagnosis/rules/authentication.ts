import minorOf from 'semver/functions/minor.js';
import { listed, nameList } from '../../lib/listed.ts';
import { isSwitchedOn } from '../../etcd/is-switched-on.ts';
import { fixesOf, hasFlaw } from '../../etcd/releases/releases.ts';
import { distributionOf } from '../distribution.ts';
import { editedFiles } from '../edited.ts';
import { type Answering, answering, listedAs } from '../members.ts';
import { cannotTell, defineRule, gapFor, type Judgement, type Problem } from '../rule.ts';
import { settingOf, showsSettings, unreadSettings } from '../settings.ts';
import type { ClusterState, MemberState } from '../state.ts';

/** Whether strangers are kept out, by users or by certificates. */
export const authentication = defineRule({
  name: 'authentication',
  summary: 'Clients need a login or a certificate',
  needs: [],
  judge(state) {
    const { hasAuth = 'unknown', needsCertificate, withOpenV2 } = state;
    // `different-data` reports it.
    if (state.withoutAuth) return {};
    const plain = withPlainPort(state);
    const hasCertificates = needsCertificate === true && plain.length === 0;
    if (withOpenV2 && !hasCertificates) return { problems: [openV2(withOpenV2)] };
    const bypasses = bypassedLogins(state);
    if (hasCertificates && (hasAuth !== true || bypasses.length > 0)) return byCertificates(state);
    if (hasAuth === true) {
      const hidden = gapFor(
        answering(state).filter(mayHideV2),
        'hidden-v2',
        (names) => `whether the v2 API of ${names} answers on another port without a login`,
      );
      const gaps = [...hidden, ...editedFiles(state)];
      return {
        problems: [...bypasses, ...openGateways(state)],
        gaps,
        passed: 'clients of the v3 API have to log in',
      };
    }
    if (hasAuth === 'unknown' || needsCertificate === undefined)
      return cannotTell('access', 'whether clients have to log in');
    return { problems: [needsCertificate ? openPort(state, plain) : openCluster(state)] };
  },
});

/** A port that is not announced may still be open. */
function byCertificates(state: ClusterState): Judgement {
  const knowsPorts = state.members.every(
    (member) =>
      showsSettings(member) || (!member.machine.value && settingOf(member, 'listen-client-urls')),
  );
  return {
    problems: [...openPeerPorts(state), ...openGateways(state)],
    gaps: knowsPorts ? [] : unreadSettings(state),
    passed: 'clients need a certificate',
  };
}

const openV2 = (names: readonly string[]): Problem => ({
  code: 'open-v2',
  severity: 'warning',
  why: `the v2 API of ${listed(names)} answers without a login: authentication protects only the keys of the v3 API`,
  remedy:
    'Turn it off with `--enable-v2=false`. If clients need it, require certificates on every port with `--client-cert-auth` and `--trusted-ca-file`',
});

const openPort = ({ members }: ClusterState, names: readonly string[]): Problem => ({
  code: 'open-port',
  severity: 'warning',
  why: `whoever reaches the plain client port of ${listed(names)} may read and delete everything`,
  remedy: `Remove the \`http://\` addresses from \`--listen-client-urls\`${members.some(hasPlainGateway) ? ', `--listen-client-http-urls`' : ''} and \`--advertise-client-urls\``,
});

const openCluster = (state: ClusterState): Problem => ({
  code: 'open',
  severity: 'warning',
  why: `whoever reaches a client port${state.openMembers ? ` of ${listed(state.openMembers)}` : ''} may read and delete everything`,
  // API servers that log in as a user without the role root stop compacting.
  remedy: `Give all clients certificates, and require them on \`https://\` addresses with \`--client-cert-auth\` and \`--trusted-ca-file\`${distributionOf(state) ? '' : '. Or give them users, and turn on authentication (https://etcd.io/docs/latest/op-guide/authentication/rbac/)'}`,
});

const nested = 'GHSA-rfx7-8w68-q57q';

function bypassedLogins(state: ClusterState): Problem[] {
  const open = answering(state).filter(({ version }) => hasFlaw(version, nested));
  if (open.length === 0) return [];
  return [
    {
      code: 'bypassed-login',
      severity: 'warning',
      why: `whoever reaches a client port of ${nameList(open)} may read and delete everything without a login, in a nested transaction (${nested})`,
      remedy: `Upgrade to a release with the fix, which came in ${listed(fixesOf(nested))}. Until then, require certificates on every port with \`--client-cert-auth\` and \`--trusted-ca-file\``,
    },
  ];
}

/** The gateway connects to its member with that member's certificate, whose common name etcd takes as the user. */
function openGateways(state: ClusterState): Problem[] {
  const trustsNames = (member: MemberState): boolean =>
    state.needsCertificate === true || isSwitchedOn(settingOf(member, 'client-cert-auth'));
  const open = answering(state).filter(
    (member) => hasFlaw(member.version, '23150') && hasGateway(member) && trustsNames(member),
  );
  if (state.hasAuth !== true || open.length === 0) return [];
  return [
    {
      code: 'open-gateway',
      severity: 'warning',
      why: `with client certificates and authentication, clients of the gRPC gateway of ${nameList(open)} can act as the user in the member's own certificate (https://github.com/etcd-io/etcd/pull/23150)`,
      remedy: `Upgrade to a release with the fix: ${fixesOf('23150').join(', ')} or later. Until then, set \`--enable-grpc-gateway=false\`, or make sure that no user has the common name of a member's certificate`,
    },
  ];
}

/** A port that does not show the command line may serve only gRPC, and another one HTTP. */
const mayHideV2 = (member: Answering): boolean =>
  /^3\.[45]\./.test(member.version) &&
  member.commandLine.value === undefined &&
  (!showsSettings(member) || isSwitchedOn(settingOf(member, 'enable-v2')));

/** The members that serve clients without TLS, too. */
function withPlainPort({ members, listed: all }: ClusterState): string[] {
  const announcing = all.filter(({ clientUrls }) =>
    ['http:', 'https:'].every((scheme) => clientUrls.some((url) => url.startsWith(scheme))),
  );
  return [...new Set([...announcing, ...members.filter(servesPlainly)].map(({ name }) => name))];
}

/** drill cannot always see whether a member has a peer certificate. */
function openPeerPorts(state: ClusterState): Problem[] {
  const open = answering(state).filter((member) => {
    const urls = settingOf(member, 'listen-peer-urls') ?? listedAs(state, member)?.peerUrls.join();
    return minorOf(member.version) < 6 && /http:/i.test(urls ?? '');
  });
  if (open.length === 0) return [];
  return [
    {
      code: 'open-peer-port',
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
  /http:/i.test(settingOf(member, 'listen-client-http-urls') ?? '') && hasGateway(member);

const hasGateway = (member: MemberState): boolean =>
  isSwitchedOn(settingOf(member, 'enable-grpc-gateway') ?? 'true');
