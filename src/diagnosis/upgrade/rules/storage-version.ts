import minorOf from 'semver/functions/minor.js';
import type { MemberFacts, Rule } from '../rule.ts';

/**
 * From 3.6 on, the storage version follows the cluster version; until then a change is in progress. A patch release can
 * be installed meanwhile, unless the data is still newer than the cluster: no member starts with newer data.
 */
export const storageVersionPending: Rule = ({ clusterVersion, members }, to) => {
  const now = minorOf(clusterVersion);
  const mustMatch = now >= 6 && minorOf(to) !== now;
  const isPending = ({ version, storageVersion: storage }: MemberFacts): boolean =>
    // Of a member that does not answer, another rule says so.
    version !== '' &&
    ((storage !== undefined && minorOf(storage) > now) ||
      (mustMatch && storage !== clusterVersion));
  return members.filter(isPending).map(({ name, storageVersion = 'unknown' }) => ({
    rule: 'storage-version',
    why: `the storage version of ${name} is ${storageVersion}, and the cluster version is ${clusterVersion}`,
    first: `Wait until both are ${clusterVersion}.`,
  }));
};
