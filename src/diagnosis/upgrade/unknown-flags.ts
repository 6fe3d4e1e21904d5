import minorOf from 'semver/functions/minor.js';
import { flagsLackedBy } from '../../etcd/releases/features.ts';
import { minorVersions } from '../../etcd/releases/minor-versions.ts';

/** Whether a release lacks a flag, such as `-debug` or `--debug=true`, by the table of minor versions. */
export function isUnknownTo(version: string, flag: string): boolean {
  const given = flag.replace(/^-(?!-)/, '--');
  const lacked = [...removedBetween(0, version), ...addedAfter(version), ...flagsLackedBy(version)];
  return lacked.some((each) =>
    each.endsWith('*')
      ? given.startsWith(each.slice(0, -1))
      : given === each || given.startsWith(`${each}=`),
  );
}

/** Flags with which a member of the release `from` starts, and one of `to` does not. */
export const flagsUnknownTo = (to: string, from: string): string[] => [
  ...removedBetween(minorOf(from), to),
  ...flagsLackedBy(to).filter((flag) => !flagsLackedBy(from).includes(flag)),
  ...(minorOf(from) > minorOf(to) ? addedAfter(to) : []),
];

const removedBetween = (after: number, to: string): string[] =>
  Object.entries(minorVersions)
    .filter(([minor]) => after < Number(minor) && Number(minor) <= minorOf(to))
    .flatMap(([, { removedFlags }]) => removedFlags);

const addedAfter = (version: string): readonly string[] =>
  minorVersions[minorOf(version) + 1]?.addedFlags ?? [];
