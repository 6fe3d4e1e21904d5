import minorOf from 'semver/functions/minor.js';
import { etcdctl } from '../../commands.ts';
import type { Rule } from '../rule.ts';

/** The first minor version with another format of log entries about users. */
const changedIn = 5;

/** Members of 3.4 and 3.5 write changes of users to the log in different ways, and cannot read each other's. */
export const authEntries: Rule = (facts, to) => {
  const { clusterVersion, hasAuth = false, hasUsers = false } = facts;
  const isUpgrade = minorOf(clusterVersion) < changedIn;
  if (isUpgrade === minorOf(to) < changedIn) return [];
  if (hasAuth === false)
    return isUpgrade || hasUsers === false
      ? []
      : [
          {
            rule: 'auth-entries',
            why: `users ${hasUsers === 'unknown' ? 'may be' : 'are'} left, and etcd requires that none exist for a downgrade to 3.4 (https://etcd.io/docs/v3.5/downgrades/downgrade_3_5/)`,
            first: `Delete every user that \`${etcdctl(facts, ['user', 'list'])}\` shows.`,
          },
        ];
  const state = hasAuth === 'unknown' ? 'authentication may be on' : 'authentication is on';
  const disable = etcdctl(facts, ['auth', 'disable']);
  return [
    {
      rule: 'auth-entries',
      why: `${state}, and members of 3.4 and 3.5 cannot read each other's log entries about users (https://etcd.io/docs/v3.5/upgrades/upgrade_3_5/)`,
      first: isUpgrade
        ? `Turn it off with \`${disable}\`, and on again when every member runs 3.5.`
        : `Turn it off with \`${disable}\`, and delete all users.`,
    },
  ];
};
