import { isSwitchedOn } from '../etcd/is-switched-on.ts';
import { listed } from '../lib/listed.ts';

/** How etcd is started. */
export interface Settings {
  readonly version: string;
  readonly flags: readonly string[];
}

/** What a running member has now, and what it will have after a restart. */
export interface NextStart {
  readonly now: Settings;
  readonly next: Settings;
  /** Whether it writes to the folder that it will read then. */
  readonly keepsData: boolean;
  /** What is wrong with the files that it has open; each completes `m1 …`. */
  readonly fileProblems: readonly string[];
}

const urls = /^(?:https?:\/\/(?:[\w.-]+|\[[\da-f]*:[\da-f:]*\]):\d+(?:,(?!$)|$))+$/;
const aSwitch = /^(?:[01tTfF]|true|True|TRUE|false|False|FALSE)$/;

/** A member with data ignores how it joined its cluster. The others change nothing that an exercise is about. */
const harmlessValues = new Map([
  ['initial-cluster', /^[^"'\n]+$/],
  ['initial-cluster-state', /^(?:new|existing)$/],
  ['initial-cluster-token', /^.*$/],
  ['initial-advertise-peer-urls', urls],
  ['force-new-cluster', aSwitch],
  // With a leading 0, it is octal.
  ['snapshot-count', /^(?:0|[1-9]\d{0,17})$/],
  ['log-level', /^(?:debug|info|warn|error|panic|fatal)$/],
]);

/** etcd does not start with an invalid value, even if it has no use for it. */
const isHarmless = (name: string, value: string | undefined): boolean =>
  value === undefined ? harmlessValues.has(name) : harmlessValues.get(name)?.test(value) === true;

/** What a restart changes; each completes `m1 …`. */
export function changesAtNextStart({ now, next, keepsData }: NextStart): string[] {
  const [has, gets] = [now, next].map(({ flags }) => flagValues(flags));
  const names = [...new Set([...(has?.keys() ?? []), ...(gets?.keys() ?? [])])];
  const changed = names.filter(
    (name) =>
      (!isHarmless(name, gets?.get(name)) && has?.get(name) !== gets?.get(name)) ||
      next.flags.some(
        (word) => !now.flags.includes(word) && isOfOtherType(word, name, gets?.get(name)),
      ),
  );
  const isForced = isSwitchedOn(gets?.get('force-new-cluster'));
  return [
    ...(isForced ? ['leaves the cluster, because its flags have `--force-new-cluster`'] : []),
    ...(now.version === next.version
      ? []
      : [`changes from etcd ${now.version} to ${next.version}`]),
    ...(gets?.get('config-file')
      ? ['starts from a configuration file, which `check` does not read: use flags']
      : []),
    ...(keepsData ? [] : ['does not find the data that it runs with']),
    ...(changed.length === 0
      ? []
      : [`gets other flags than it runs with (${listed(changed.map((name) => `\`--${name}\``))})`]),
  ];
}

const types = [/^-?\d+$/, aSwitch];

/** etcd parses a number or a switch even if a later value replaces it. Two texts can look like numbers. */
function isOfOtherType(word: string, name: string, last = ''): boolean {
  const [, flag, value = ''] = /^--?([\w-]+)=(.*)$/.exec(word) ?? [];
  const fitting = types.filter((type) => type.test(last));
  return (
    flag === name &&
    !['auto-compaction-retention', 'initial-cluster-token'].includes(name) &&
    fitting.length > 0 &&
    !fitting.some((type) => type.test(value))
  );
}

const parsedEachTime = ['force-new-cluster', 'initial-cluster-state', 'snapshot-count'];

/** Whether a value ends etcd, even if a valid one follows. */
const isFatal = (name: string, value: string): boolean =>
  name.endsWith('-urls')
    ? !urls.test(value.replaceAll(/\bunixs?:/g, 'http:'))
    : parsedEachTime.includes(name) && !isHarmless(name, value);

/** The value of every flag by name, whether written as `--name=value`, `-name=value` or two words. */
export function flagValues(flags: readonly string[]): Map<string, string> {
  const values = new Map<string, string>();
  let last: string | undefined;
  for (const word of flags) {
    const [, name, value] = /^--?([\w-]+)(?:=(.*))?$/.exec(word) ?? [];
    const earlier = values.get(name ?? '');
    if (name && earlier && isFatal(name, earlier)) continue;
    const isSwitch = name === 'force-new-cluster';
    // No line has a line break, so that is no valid value.
    const bare = isSwitch || !harmlessValues.has(name ?? '') ? 'true' : '\n';
    if (name !== undefined) values.set(name, value ?? bare);
    else values.set(last ?? word.replace(/^-+/, ''), word);
    last = value === undefined && !isSwitch ? name : undefined;
  }
  return values;
}
