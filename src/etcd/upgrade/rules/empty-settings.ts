import minorOf from 'semver/functions/minor.js';
import type { Rule } from '../rule.ts';

/** 3.6 turns these into feature gates or renames them, and panics without a value. 3.7 ignores them. */
const converted = [
  'experimental-compact-hash-check-enabled',
  'experimental-enable-lease-checkpoint',
  'experimental-enable-lease-checkpoint-persist',
  'experimental-initial-corrupt-check',
  'experimental-snapshot-catch-up-entries',
  'experimental-stop-grpc-service-on-defrag',
  'experimental-txn-mode-write-with-shared-buffer',
];

/** Templates and comments leave keys without a value in configuration files. etcd 3.5 ignores them all. */
export const emptySettings: Rule = ({ members }, to) => {
  const refused = [
    ...(minorOf(to) >= 6 ? ['peer-transport-security'] : []),
    ...(minorOf(to) === 6 ? converted : []),
  ];
  return members.flatMap(({ name, emptyKeys = [] }) =>
    emptyKeys
      .filter((key) => refused.includes(key))
      .map((key) => ({
        rule: 'empty-settings',
        why: `the configuration file of ${name} has \`${key}:\` without a value, with which ${to} does not start`,
        first: 'Remove this line.',
      })),
  );
};
