import minorOf from 'semver/functions/minor.js';
import type { Rule } from '../rule.ts';

interface Kind {
  /** In a configuration file. */
  readonly type: string;
  readonly remedy: string;
  /** What a variable may hold, and an example. Absent if it is any text. */
  readonly text?: readonly [RegExp, string];
}

const duration: Kind = {
  type: 'number',
  remedy: 'Write it as a number of nanoseconds.',
  text: [/^[+-]?(?:0|(?:[\d.]+(?:[nuµm]?s|m|h))+)$/, '`10m`'],
};
const number: Kind = {
  type: 'number',
  remedy: 'Write a number without quotes.',
  text: [/^[+-]?(?:[\d_]+|0x[\da-f_]+)$/i, '`2`'],
};
const boolean: Kind = {
  type: 'boolean',
  remedy: 'Write `true` or `false` without quotes.',
  text: [/^(?:[01tTfF]|[tT]rue|TRUE|[fF]alse|FALSE)$/, '`true`'],
};
const string: Kind = {
  type: 'string',
  remedy: 'Write it as one string, like the value of the flag.',
};

const addedIn36: Readonly<Record<string, Kind>> = {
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
  'log-format': { ...string, text: [/^(?:json|console)$/, '`json` or `console`'] },
  'max-learners': number,
  'memory-mlock': boolean,
  'snapshot-catchup-entries': number,
  'warning-apply-duration': duration,
  'warning-unary-request-duration': duration,
  'watch-progress-notify-interval': duration,
};

/** Those whose values are checked. None is a secret. */
export const checkedValues = Object.keys(addedIn36).filter((key) => addedIn36[key]?.text);

/** 3.5 ignores these keys and variables, so `corrupt-check-time: 5m` in a file goes unnoticed until the upgrade. */
export const wrongTypes: Rule = ({ members }, to) =>
  members.flatMap(({ name, keyTypes, emptyKeys = [], settings = {} }) =>
    Object.entries(minorOf(to) === 6 ? addedIn36 : {}).flatMap(([key, { type, remedy, text }]) => {
      const refuse = (what: string, first: string) => ({
        rule: 'wrong-types',
        why: `${what}, so ${to} does not start`,
        first,
      });
      if (emptyKeys.includes(key)) return [];
      if ((keyTypes?.[key] ?? type) !== type)
        return refuse(`\`${key}\` in the configuration file of ${name} is not a ${type}`, remedy);
      const value = settings[key];
      // In a file, only strings are parsed like variables.
      if (!value || !text || text[0].test(value) || (keyTypes && type !== 'string')) return [];
      return refuse(
        `${name} has \`${value}\` for \`${key}\``,
        `Remove it, or use a value such as ${text[1]}.`,
      );
    }),
  );
