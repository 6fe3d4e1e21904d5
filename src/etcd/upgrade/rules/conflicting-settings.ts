import minorOf from 'semver/functions/minor.js';
import { isSwitchedOn } from '../../is-switched-on.ts';
import type { MemberFacts, Rule } from '../rule.ts';

type Settings = NonNullable<MemberFacts['settings']>;

interface Conflict {
  /** The minor version that first reads one of the settings. */
  readonly minor: number;
  readonly what: string;
  readonly first: string;
  /** `isFile`: the settings come from a configuration file, in which etcd ignores some. */
  readonly isIn: (settings: Settings, isFile: boolean) => boolean;
}

/** Only whether they are set is read, because a token is a secret. */
export const discoverySettings = ['discovery-token', 'discovery-endpoints'];
const discovering = (settings: Settings): number =>
  discoverySettings.filter((key) => settings[key]).length;

/** The last value counts. */
const hasGate = (settings: Settings, gate: string): boolean =>
  isSwitchedOn(
    new RegExp(`.*\\b${gate}\\s*=\\s*(\\w+)`).exec(settings['feature-gates'] ?? '')?.[1],
  );

const conflicts: readonly Conflict[] = [
  {
    minor: 5,
    what: '`enable-log-rotation` without exactly one file in `log-outputs`',
    first: 'Remove the setting, or log to one file.',
    isIn(settings) {
      const outputs = (settings['log-outputs'] || 'default').replaceAll(/["[\]]/g, '').split(',');
      const files = outputs.filter((each) => !['default', 'stderr', 'stdout'].includes(each));
      // etcd also accepts several standard streams without a file.
      const isRight = files.length === 1 || (files.length === 0 && outputs.length > 1);
      return isSwitchedOn(settings['enable-log-rotation']) && !isRight;
    },
  },
  {
    minor: 5,
    what: '`enable-v2`, and a `v2-deprecation` that forbids it',
    first: 'Remove one of them.',
    isIn: (settings, isFile) =>
      !isFile &&
      isSwitchedOn(settings['enable-v2']) &&
      /^(?:write-only|gone)/.test(settings['v2-deprecation'] ?? ''),
  },
  {
    minor: 6,
    what: 'only one of `discovery-token` and `discovery-endpoints`',
    first: 'Remove the variable, or rename it if a script uses it.',
    isIn: (settings, isFile) => !isFile && discovering(settings) === 1,
  },
  {
    minor: 6,
    what: '`discovery-endpoints` beside `initial-cluster`',
    first: 'Remove the variables for discovery.',
    isIn: (settings, isFile) =>
      !isFile && discovering(settings) === 2 && Boolean(settings['initial-cluster']),
  },
  {
    minor: 6,
    what: 'the feature gate `LeaseCheckpointPersist` without `LeaseCheckpoint`',
    first: 'Switch on both, or neither.',
    isIn: (settings) =>
      hasGate(settings, 'LeaseCheckpointPersist') &&
      !hasGate(settings, 'LeaseCheckpoint') &&
      !hasGate(settings, 'AllAlpha'),
  },
];

/** Settings that are each right, and that the minor version before ignores in part. */
export const conflictingSettings: Rule = ({ members }, to) =>
  members.flatMap(({ name, keyTypes, settings = {} }) =>
    conflicts
      .filter(({ minor, isIn }) => minor === minorOf(to) && isIn(settings, keyTypes !== undefined))
      .map(({ what, first }) => ({
        rule: 'wrong-types',
        why: `${name} has ${what}, so ${to} does not start`,
        first,
      })),
  );
