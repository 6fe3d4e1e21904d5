import minorOf from 'semver/functions/minor.js';
import type { Rule } from '../rule.ts';

const duration = { type: 'number', remedy: 'Write it as a number of nanoseconds.' };
const number = { type: 'number', remedy: 'Write a number without quotes.' };
const boolean = { type: 'boolean', remedy: 'Write `true` or `false` without quotes.' };
const string = { type: 'string', remedy: 'Write it as one string, like the value of the flag.' };

const addedIn36: Readonly<Record<string, typeof duration>> = {
  'bootstrap-defrag-threshold-megabytes': number,
  'compact-hash-check-time': duration,
  'compaction-batch-limit': number,
  'compaction-sleep-interval': duration,
  'corrupt-check-time': duration,
  'distributed-tracing-address': string,
  'distributed-tracing-instance-id': string,
  'distributed-tracing-sampling-rate': number,
  'distributed-tracing-service-name': string,
  'downgrade-check-time': duration,
  'enable-distributed-tracing': boolean,
  'experimental-warning-unary-request-duration': duration,
  'feature-gates': string,
  'log-format': string,
  'max-learners': number,
  'memory-mlock': boolean,
  'snapshot-catchup-entries': number,
  'warning-apply-duration': duration,
  'warning-unary-request-duration': duration,
  'watch-progress-notify-interval': duration,
};

/** 3.5 ignores these keys of a configuration file, so `corrupt-check-time: 5m` goes unnoticed until the upgrade. */
export const wrongTypes: Rule = ({ members }, to) =>
  members.flatMap(({ name, keyTypes = {}, emptyKeys = [] }) =>
    Object.entries(minorOf(to) === 6 ? addedIn36 : {})
      .filter(([key, { type }]) => (keyTypes[key] ?? type) !== type && !emptyKeys.includes(key))
      .map(([key, { type, remedy }]) => ({
        rule: 'wrong-types',
        why: `\`${key}\` in the configuration file of ${name} is not a ${type}, so ${to} does not start`,
        first: remedy,
      })),
  );
