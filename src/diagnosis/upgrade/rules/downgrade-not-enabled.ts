import lt from 'semver/functions/lt.js';
import minorOf from 'semver/functions/minor.js';
import { etcdctl } from '../../commands.ts';
import { nameList } from '../../../lib/listed.ts';
import { sentenceCase } from '../../../lib/format.ts';
import { minorVersions } from '../../../etcd/releases/minor-versions.ts';
import { releaseToChoose } from '../../../etcd/releases/releases.ts';
import type { Rule } from '../rule.ts';

/** The oldest version to which `etcdctl downgrade enable` leads. */
const lowestEnabled = 5;

/**
 * etcd downgrades one minor version at a time. A member below the cluster's version does not start
 * (`invalid downgrade`) unless a downgrade was enabled, or it is of a release that can join newer members.
 */
export const downgradeNotEnabled: Rule = (facts, to) => {
  const { clusterVersion, downgradesTo } = facts;
  const [now, next] = [minorOf(clusterVersion), minorOf(to)];
  const refuse = (why: string, first: string) => [{ rule: 'downgrade-not-enabled', why, first }];
  const newer = facts.members.filter(({ version }) => version !== '' && minorOf(version) > now);
  const isRising = downgradesTo === undefined && newer.length === facts.members.length;
  if (next === now && isRising && newer.length > 0)
    return refuse(
      `every member runs 3.${now + 1}, so the cluster version is about to rise from ${clusterVersion}`,
      `Wait until it is 3.${now + 1}.0, and run this command again.`,
    );
  if (next >= now) return [];
  const previous = `3.${now - 1}`;
  const joins = minorVersions[now - 1]?.downgrade;
  if (now - 1 < lowestEnabled && joins === undefined)
    return refuse(
      `etcd cannot downgrade from ${clusterVersion} to ${to}`,
      'Restore a snapshot from before the upgrade.',
    );
  if (next < now - 1)
    return refuse(
      `${to} is ${now - next} minor versions below the cluster version ${clusterVersion}; etcd downgrades one at a time`,
      `Downgrade to ${releaseToChoose(now - 1, facts)}.`,
    );
  // An enabled downgrade lowers the cluster version before any member has changed.
  if (newer.length > 0)
    return refuse(
      `${to} is more than one minor version below ${nameList(newer)}; etcd downgrades one at a time`,
      `Downgrade every member to ${releaseToChoose(now, facts)}.`,
    );
  if (joins !== undefined)
    return lt(to, joins.least)
      ? refuse(
          `${to} cannot join members of 3.${now}; etcd requires ${joins.least} or later`,
          `Choose ${releaseToChoose(next, facts)} instead.`,
        )
      : [];
  const silent = facts.members.filter(({ version }) => version === '');
  const enable = etcdctl(facts, ['downgrade', 'enable', previous]);
  const steps = [
    // etcd changes the version of the cluster only while it knows that of every member.
    ...(silent.length > 0 ? [`start ${nameList(silent)} with etcd 3.${now}`] : []),
    ...(downgradesTo === undefined ? [`run \`${enable}\``] : []),
  ];
  const wait = `wait until the cluster version is ${previous}.0.`;
  return refuse(
    downgradesTo === undefined
      ? `the cluster version is ${clusterVersion}, and no downgrade is enabled`
      : `a downgrade to ${downgradesTo} is enabled, but the cluster version is still ${clusterVersion}`,
    sentenceCase(steps.length === 0 ? wait : `${steps.join(', ')}, and ${wait}`),
  );
};
