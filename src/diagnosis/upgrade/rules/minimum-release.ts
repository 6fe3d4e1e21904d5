import lt from 'semver/functions/lt.js';
import minorOf from 'semver/functions/minor.js';
import { minorVersions } from '../../../etcd/releases/minor-versions.ts';
import { releaseToChoose } from '../../../etcd/releases/releases.ts';
import type { Rule } from '../rule.ts';
import { promotedLearners } from './promoted-learners.ts';

/** etcd's upgrade guides require a patch release that repairs old data, or is compatible with the next minor version. */
export const minimumRelease: Rule = (facts, to) => {
  const [now, next] = [minorOf(facts.clusterVersion), minorOf(to)];
  const least = minorVersions[next]?.upgradeFrom;
  if (least === undefined || next !== now + 1) return [];
  const old = facts.members.filter(({ version }) => version !== '' && lt(version, least));
  // Its advice includes a newer release.
  if (old.length === 0 || promotedLearners(facts, to).length > 0) return [];
  const which = old.map(({ name, version }) => `${name} runs ${version}`).join(', ');
  return [
    {
      rule: 'minimum-release',
      why: `${which}, and etcd requires ${least} or later before 3.${next} (https://etcd.io/docs/v3.${next}/upgrades/upgrade_3_${next}/)`,
      first: `Upgrade every member to ${releaseToChoose(now, facts)}.`,
    },
  ];
};
