import minorOf from 'semver/functions/minor.js';
import { releaseToChoose } from '../../../etcd/releases/releases.ts';
import type { Rule } from '../rule.ts';

/** etcd upgrades one minor at a time. 3.7 does not check this: with data of 3.5 it may panic later. */
export const skippedMinor: Rule = (facts, to) => {
  const { clusterVersion } = facts;
  const now = minorOf(clusterVersion);
  if (minorOf(to) <= now + 1) return [];
  return [
    {
      rule: 'skipped-minor',
      why: `${to} is ${minorOf(to) - now} minor versions above the cluster version ${clusterVersion}; etcd upgrades one at a time`,
      first: `Upgrade every member to ${releaseToChoose(now + 1, facts)}, and wait until the cluster version is 3.${now + 1}.0.`,
    },
  ];
};
