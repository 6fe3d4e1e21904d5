import lt from 'semver/functions/lt.js';
import minorOf from 'semver/functions/minor.js';
import { diagnose } from '../../etcd/diagnosis/diagnose.ts';
import { minorVersions } from '../../etcd/releases/minor-versions.ts';
import type { Flaw } from '../../etcd/releases/known-flaws.ts';
import { fixesOf, flawsOf, isKnownRelease } from '../../etcd/releases/releases.ts';
import { unseenOfPeers } from '../../etcd/diagnosis/rules/certificates.ts';
import type { ClusterState } from '../../etcd/diagnosis/state.ts';
import { hasUncomparedValues } from '../../etcd/diagnosis/rules/different-data.ts';
import { quotaOf } from '../../etcd/diagnosis/rules/space.ts';
import { listed, nameList } from '../../lib/listed.ts';
import type { Refusal } from '../../etcd/upgrade/rule.ts';
import { asRoot } from '../diagnose/as-root.ts';
import {
  flagsRemovedBetween,
  ignoredVariables,
  unreadValues,
} from '../../etcd/upgrade/rules/removed-flags.ts';

/** What `drill upgrade check` prints: reasons against the change, what was not checked, and known flaws. */
export const resultText = (facts: ClusterState, to: string, refusals: readonly Refusal[]): string =>
  [
    verdict(facts, to, refusals),
    ...(facts.lacksRoot && refusals.some(({ first }) => first.includes('`etcdctl '))
      ? [asRoot(facts)]
      : []),
    ...interruption(facts),
    ...requiredFlag(facts, to),
    ...uncheckedFlags(facts, to),
    ...uncheckedForce(facts),
    ...uncheckedDowngrade(facts),
    ...uncheckedValues(facts),
    ...uncheckedSpace(facts),
    ...uncheckedCertificates(facts),
    ...uncheckedLinks(facts),
    ...flaws(facts, to),
  ].join('\n');

/** Every member restarts once, and only three or more can spare one. */
function interruption({ members }: ClusterState): string[] {
  const voters = members.filter(({ isLearner }) => !isLearner);
  if (voters.length === 1) return ['No client can write while the only member restarts.'];
  return voters.length === 2
    ? ['No client can write while a member restarts: two members need each other for a quorum.']
    : [];
}

/** A downgrade to 3.4 has no command: its members need a flag instead. */
function requiredFlag({ clusterVersion }: ClusterState, to: string): string[] {
  const downgrade = minorVersions[minorOf(to)]?.downgrade;
  if (downgrade === undefined || lt(to, downgrade.least)) return [];
  if (minorOf(clusterVersion) !== minorOf(to) + 1) return [];
  return [
    `Start every member on ${to} with \`${downgrade.flag}\`: without it, ${to} does not join members of 3.${minorOf(clusterVersion)}.`,
  ];
}

/** etcd reports at most its command line. The rest can be checked only if the machines of the members are known. */
function uncheckedFlags(state: ClusterState, to: string): string[] {
  const { clusterVersion, members } = state;
  const isKnown = members.length > 0 && members.every(({ flags }) => flags !== undefined);
  const lost = ignoredVariables(state, to).map((name) => `\`${name}\``);
  const gone = isKnown ? [] : flagsRemovedBetween(clusterVersion, to).map((flag) => `\`${flag}\``);
  // An enabled downgrade lowers the cluster version first.
  const isDowngrade = members.some(
    ({ version }) => version !== '' && minorOf(version) > minorOf(to),
  );
  if (isDowngrade) gone.push(`flags that came later${laterFlags[minorOf(to)] ?? ''}`);
  const except = gone.some((flag) => flag.includes('=')) ? ', but not those with a value' : '';
  const isReported = members.length > 0 && members.every(({ commandLine }) => commandLine);
  const what = isReported && !isDowngrade ? 'variables and configuration files' : 'flags';
  const why = isKnown || (isReported && isDowngrade) ? '' : ', which etcd does not report';
  return [
    ...(lost.length === 0
      ? []
      : [
          `${to} ignores ${listed(lost)}: remove or replace ${lost.length === 1 ? 'it, or its setting is' : 'them, or their settings are'} lost.`,
        ]),
    ...Array.from(
      unreadValues(state, to),
      ([name, refused]) =>
        `Not checked: the value of \`${name}\`. ${to} does not start with \`${refused.join('` or `')}\`.`,
    ),
    ...(gone.length === 0
      ? []
      : [
          `Not checked: the ${what} of the members${why}. ${to} does not start with ${gone.join(', ')}, and ignores them as \`ETCD_…\` variables${except}: check how each member is started.`,
        ]),
  ];
}

/** Examples, by the minor version that lacks them. */
const laterFlags: Readonly<Record<number, string>> = {
  5: ', such as `--feature-gates` in 3.6',
  6: ', such as `--feature-gates=PriorityRequest` in 3.7',
};

const uncheckedForce = (state: ClusterState): string[] =>
  diagnose(state, ['own-cluster']).unseen.map(
    () =>
      'Not checked: whether a variable or file sets `force-new-cluster`, with which a member forms a separate cluster when it restarts. `--on` checks this.',
  );

const uncheckedDowngrade = ({ isDowngradeUnknown, lacksRoot }: ClusterState): string[] =>
  isDowngradeUnknown
    ? [
        `Not checked: whether a downgrade to 3.4 is still enabled, with which no member of 3.5 starts again.${lacksRoot ? ' That needs the role root.' : ''}`,
      ]
    : [];

/** Under the alarm CORRUPT, the reasons against the change say more. */
const uncheckedValues = (state: ClusterState): string[] =>
  hasUncomparedValues(state) && state.alarms.every(({ alarm }) => alarm !== 'CORRUPT')
    ? [
        'Not checked: whether the members have the same values. That needs the role root, one release on all members, at most 256 MiB of data, and on older releases a write since the last compaction.',
      ]
    : [];

/** Below 3.6 only metrics tell the quota, and they may be at another port. */
function uncheckedSpace({ members }: ClusterState): string[] {
  const unknown = members.filter((member) => member.id !== undefined && !quotaOf(member));
  return unknown.length === 0
    ? []
    : [
        `Not checked: how full the databases are, because ${nameList(unknown)} did not tell a quota.`,
      ];
}

/** Peer ports are often closed to everybody else. */
function uncheckedCertificates(state: ClusterState): string[] {
  const { certificates = [] } = state;
  const ofPeers = unseenOfPeers(state).map((what) => `Not checked: ${what}.`);
  const unread = certificates.flatMap(({ whose, endsAt, isUnusable }) =>
    endsAt === undefined && !isUnusable ? whose : [],
  );
  return unread.length === 0
    ? ofPeers
    : [
        ...ofPeers,
        `Not checked: ${listed(unread)}, whose ports cannot be reached from here. With an expired one, a member does not join again after its restart.`,
      ];
}

/** Only metrics tell them. */
function uncheckedLinks(state: ClusterState): string[] {
  const [unseen] = diagnose(state, ['peer-address']).unseen;
  return state.listed === undefined || unseen === undefined
    ? []
    : [
        `Not checked: ${unseen.what}. If followers cannot reach each other, nobody can write while the leader restarts.`,
      ];
}

/** What is known to be wrong with the new version, if it concerns this cluster. */
function flaws(facts: ClusterState, to: string): string[] {
  const found = isKnownRelease(to) ? flawsOf(to, facts) : [];
  if (found.length === 0) return [];
  const line = ({ id, what, source, only }: Flaw): string => {
    const fixes = fixesOf(id);
    const fixed = fixes.find((release) => minorOf(release) === minorOf(to)) ?? fixes[0];
    const since = fixed === undefined ? 'open' : `fixed in ${fixed}`;
    const isUnsure = only === 'auth' && facts.hasAuth !== true;
    return `  ${what}${isUnsure ? ', if authentication is on' : ''}; ${since}: ${source}`;
  };
  return [`Known flaws: etcd ${to}`, ...found.map(line)];
}

function verdict(
  { clusterVersion }: ClusterState,
  to: string,
  refusals: readonly Refusal[],
): string {
  if (refusals.length > 0) return refusalText(to, refusals);
  const healthy = `every member is healthy, and the cluster version is ${clusterVersion}`;
  if (isKnownRelease(to)) return `Safe to change to ${to}: ${healthy}.`;
  const newest = minorVersions[minorOf(to)]?.newest ?? Object.values(minorVersions).at(-1)?.newest;
  return `Unknown whether it is safe to change to ${to}: ${healthy}, but the newest release that this version of drill knows is ${newest}. Update drill, or read etcd's changelog and upgrade guide.`;
}

export const refusalText = (to: string, refusals: readonly Refusal[]): string =>
  [
    `Not safe to change to ${to}:`,
    ...refusals.flatMap(({ rule, why, first }) => [`  ${rule}: ${why}.`, `    First: ${first}`]),
  ].join('\n');
