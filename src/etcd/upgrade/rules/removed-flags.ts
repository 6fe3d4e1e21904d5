import minorOf from 'semver/functions/minor.js';
import { minorVersions } from '../../releases/minor-versions.ts';
import type { ClusterState } from '../../diagnosis/state.ts';
import type { Rule } from '../rule.ts';

/** Only flags: `ignoredVariables` finds the rest. */
export const removedFlags: Rule = ({ members }, to) =>
  members.flatMap(({ name, commandLine = [], flags = commandLine }) =>
    // Some values are only in the command line.
    [...new Set([...flags, ...commandLine.filter((flag) => flag.includes('='))])]
      .filter(isUnknownTo(to))
      .map((flag) => ({
        rule: 'removed-flags',
        why: `${name} is started with \`${flag}\`, which ${to} does not support`,
        first: remedyFor(flag, to),
      })),
  );

function remedyFor(flag: string, to: string): string {
  if (addedAfter(to).some((one) => isSame(flag, one)))
    return minorOf(to) < 5
      ? 'Remove the flag.'
      : 'Remove the flag, or replace it: most have `experimental-` before their name in the older version.';
  if (flag.includes('experimental'))
    return 'Remove the flag, or replace it: most keep their name without `experimental-`, and some became `--feature-gates`.';
  return /^--?enable-v2/.test(flag)
    ? 'Remove the flag, once no program uses the v2 API, as Patroni does with `etcd:`.'
    : 'Remove the flag.';
}

const addedAfter = (version: string): readonly string[] =>
  minorVersions[minorOf(version) + 1]?.addedFlags ?? [];

/** Variables, and settings in files, that are lost: etcd starts without them, and at most logs a warning. */
export const ignoredVariables = ({ members }: ClusterState, to: string): string[] => {
  const isUnknown = isUnknownTo(to);
  const asFlag = (name: string) =>
    `--${name.toLowerCase().replace('etcd_', '').replaceAll('_', '-')}`;
  const variables = members.flatMap(({ flags = [] }) =>
    flags.filter((each) => !each.startsWith('-') && isUnknown(asFlag(each))),
  );
  return [...new Set(variables)];
};

function isUnknownTo(version: string): (flag: string) => boolean {
  const removed = removedUpTo(minorOf(version)).flatMap(([, names]) => names);
  return (flag) => [...removed, ...addedAfter(version)].some((one) => isSame(flag, one));
}

/** Names of the flags that were removed after `from`, up to `to`. */
export const flagsRemovedBetween = (from: string, to: string): string[] =>
  removedUpTo(minorOf(to))
    .filter(([minor]) => minor > minorOf(from))
    .flatMap(([, names]) => names);

/** The removed flags of every minor version up to this one. */
const removedUpTo = (minor: number) =>
  Object.entries(minorVersions)
    .map(([key, { removedFlags: names }]) => [Number(key), names] as const)
    .filter(([removedIn]) => removedIn <= minor);

/** Whether a flag of a command line, `-debug` or `--debug=true`, is the one in the table. */
function isSame(flag: string, removed: string): boolean {
  const given = flag.replace(/^-(?!-)/, '--');
  if (removed.endsWith('*')) return given.startsWith(removed.slice(0, -1));
  return given === removed || given.startsWith(`${removed}=`);
}
