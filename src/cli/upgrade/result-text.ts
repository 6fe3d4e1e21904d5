import lt from 'semver/functions/lt.js';
import minorOf from 'semver/functions/minor.js';
import { minorVersions } from '../../etcd/releases/minor-versions.ts';
import { fixesOf, flawsOf, isKnownRelease } from '../../etcd/releases/releases.ts';
import { type ExitCode, exitCode } from '../../lib/errors.ts';
import { listed } from '../../lib/listed.ts';
import { factsOf, type Refusal, type TriedState } from '../../diagnosis/upgrade/rule.ts';
import { asRoot } from '../diagnose/as-root.ts';
import { ignoredSettings } from '../../diagnosis/upgrade/rules/lost-settings.ts';
import { type Unchecked, uncheckedFacts } from '../../diagnosis/upgrade/unchecked.ts';

/** What `drill upgrade check` prints: reasons against the change, what was not checked, and known flaws. */
export const resultText = (
  facts: TriedState,
  to: string,
  refusals: readonly Refusal[],
  checked: readonly string[] = [],
): string =>
  [
    refusals.length > 0 ? refusalText(to, refusals) : verdict(facts, to, checked),
    ...notesOn(facts, to, refusals),
    ...uncheckedFacts(facts, to).map((each) => uncheckedText(each, checked)),
    ...flaws(facts, to),
  ].join('\n');

/** What to know before the change. */
export const notesOn = (facts: TriedState, to: string, refusals: readonly Refusal[]): string[] => [
  ...(facts.lacksRoot && refusals.some(({ first }) => first.includes('`etcdctl '))
    ? [asRoot(facts)]
    : []),
  ...interruption(facts),
  ...requiredFlag(facts, to),
  ...lostSettings(facts, to),
];

function uncheckedText({ name, what, isUsual }: Unchecked, checked: readonly string[]): string {
  if (isUsual) return `Not checked: ${what}.`;
  return checked.includes(name)
    ? `Confirmed with \`--checked ${name}\`, not checked by drill: ${what}.`
    : `Not checked: ${what}. If you checked this yourself, confirm with \`--checked ${name}\`.`;
}

/** Every member restarts once, and only three or more can spare one. */
function interruption({ members }: TriedState): string[] {
  const voters = members.filter(({ isLearner }) => !isLearner);
  if (voters.length === 1) return ['No client can write while the only voter restarts.'];
  return voters.length === 2
    ? ['No client can write while a member restarts: two members need each other for a quorum.']
    : [];
}

/** A downgrade to 3.4 has no command: its members need a flag instead. */
function requiredFlag(state: TriedState, to: string): string[] {
  const { members, clusterVersion } = factsOf(state);
  const downgrade = minorVersions[minorOf(to)]?.downgrade;
  if (downgrade === undefined || lt(to, downgrade.least)) return [];
  // The version of the cluster drops with the first member.
  const newer = minorOf(to) + 1;
  if (!members.some(({ version }) => version.startsWith(`3.${newer}.`))) return [];
  const unless = clusterVersion.startsWith(`3.${newer}.`)
    ? ''
    : ` To roll back an upgrade that never reached all members, leave it out.`;
  return [
    `Start every member on ${to} with \`${downgrade.flag}\`: without it, ${to} does not join members of 3.${newer}.${unless}`,
  ];
}

function lostSettings(state: TriedState, to: string): string[] {
  const ignored = factsOf(state).members.flatMap((member) => ignoredSettings(member, to));
  const lost = [...new Set(ignored)].map((name) => `\`${name}\``);
  return lost.length === 0
    ? []
    : [
        `${to} ignores ${listed(lost)}: remove or replace ${lost.length === 1 ? 'it, or its setting is' : 'them, or their settings are'} lost.`,
      ];
}

function flaws(facts: TriedState, to: string): string[] {
  const lines = knownFlaws(facts, to).map(
    ({ what, fixedIn, source }) =>
      `  ${what}; ${fixedIn === undefined ? 'open' : `fixed in ${fixedIn}`}: ${source}`,
  );
  return lines.length === 0 ? [] : [`Known flaws: etcd ${to}`, ...lines];
}

/** What is known to be wrong with the new version, if it concerns this cluster. */
export const knownFlaws = (facts: TriedState, to: string) =>
  (isKnownRelease(to) ? flawsOf(to, facts) : []).map(({ id, what, source, only }) => ({
    what: only === 'auth' && facts.hasAuth !== true ? `${what}, if authentication is on` : what,
    fixedIn: fixesOf(id).find((release) => lt(to, release)),
    source,
  }));

export function resultCode(
  facts: TriedState,
  to: string,
  refusals: readonly Refusal[],
  checked: readonly string[] = [],
): ExitCode {
  if (refusals.length > 0) return exitCode.violated;
  const isKnown = uncheckedFacts(facts, to).every(
    ({ name, isUsual }) => isUsual || checked.includes(name),
  );
  return isKnown ? exitCode.held : exitCode.inconclusive;
}

function verdict(facts: TriedState, to: string, checked: readonly string[]): string {
  const healthy = `every member is healthy, and the cluster version is ${facts.clusterVersion}`;
  if (resultCode(facts, to, [], checked) !== exitCode.held)
    return `Unknown whether it is safe to change to ${to}: ${healthy}, but drill could not check everything that can block the change.`;
  const unchecked = uncheckedFacts(facts, to);
  const confirmed = unchecked.every(({ isUsual }) => isUsual) ? '' : ' and confirmed';
  return `Safe to change to ${to}${unchecked.length > 0 ? `, as far as checked${confirmed}` : ''}: ${healthy}.`;
}

export const refusalText = (to: string, refusals: readonly Refusal[]): string =>
  [
    `Not safe to change to ${to}:`,
    ...refusals.flatMap(({ rule, why, first }) => [`  ${rule}: ${why}.`, `    First: ${first}`]),
  ].join('\n');
