import minorOf from 'semver/functions/minor.js';
import { isSwitchedOn } from '../../is-switched-on.ts';
import { flagsLackedBy } from '../../releases/features.ts';
import { minorVersions } from '../../releases/minor-versions.ts';
import { hasSetting, settingOf } from '../../diagnosis/settings.ts';
import type { Facts, MemberFacts, Rule } from '../rule.ts';

/** Flags with which `to` does not start, and ignored variables without which members refuse each other. */
export const removedFlags: Rule = ({ members }, to) =>
  members.flatMap((member) => {
    const refuse = (why: string, first: string) => ({
      rule: 'removed-flags',
      why: `${member.name} is started with ${why}`,
      first,
    });
    return [
      ...flagsOf(member, to)
        .filter((flag) => isUnknownTo(to)(flag) || isUnknownLevel(flag, to))
        .map((flag) => refuse(`\`${flag}\`, which ${to} does not support`, remedyFor(flag, to))),
      ...(lacksZap(member, to)
        ? [refuse(`\`--log-outputs\` that ${to} supports only with zap`, 'Add `--logger=zap`.')]
        : []),
      ...ignoredVariables({ members: [member] }, to)
        // A member that ignores it already does not depend on it.
        .filter((name) => member.version === '' || !isUnknownTo(member.version)(asFlag(name)))
        .flatMap((name) => {
          const [effect, first] = withoutSetting(asFlag(name), member) ?? [];
          return first ? refuse(`\`${name}\`, which ${to} ignores: ${effect}`, first) : [];
        }),
    ];
  });

/** Whether it is known to listen without TLS. */
export const isPlain = (member: MemberFacts, side: 'client' | 'peer'): boolean =>
  !/s:/.test(settingOf(member, `listen-${side}-urls`)?.replaceAll(/\/\/[^,]*/g, '') ?? 'https:');

/** What breaks if a member loses this setting, and what to do; undefined if nothing does. */
export function withoutSetting(flag: string, member: MemberFacts): [string, string] | undefined {
  const side = /^--(?:experimental-)?peer-/.test(flag) ? 'peer-' : '';
  const has = (name: string): boolean => hasSetting(member, side + name);
  if (isPlain(member, side ? 'peer' : 'client')) return undefined;
  if (
    flag.endsWith('peer-skip-client-san-verification') &&
    (has('trusted-ca-file') ||
      (has('client-cert-auth') &&
        isSwitchedOn(settingOf(member, 'peer-client-cert-auth') ?? 'true')))
  )
    return [
      'it then refuses members whose certificates lack the address from which they connect',
      member.keyTypes
        ? 'From 3.6 on, use `skip-client-san-verification` in the section `peer-transport-security`. 3.5 has it only as a flag or variable, and reads neither beside a file. If it is `false`, remove it.'
        : 'Rename it: 3.5 needs the name with `experimental`, 3.7 needs the one without, and 3.6 accepts either. If it is `false`, remove it.',
    ];
  if (!has('cert-file')) return undefined;
  if (flag === `--${side}ca-file` && !has('trusted-ca-file'))
    return [
      side
        ? 'it then trusts only the authorities of the system'
        : 'it then no longer checks certificates of clients',
      `Set \`${side}trusted-ca-file\` to that file, and \`${side}client-cert-auth\` to \`true\`.`,
    ];
  return flag === '--peer-client-cert-file'
    ? [
        'it then connects to other members with the certificate of its peer port',
        'Make sure that they accept that certificate from a client, and remove the setting.',
      ]
    : undefined;
}

/** 3.4 knows only lower case, and 3.7 is the first to know `warning`. */
function isUnknownLevel(flag: string, to: string): boolean {
  const [, level] = /^--?log-level=(.+)/.exec(flag) ?? [];
  if (level === undefined || minorOf(to) < 4 || minorOf(to) > 6) return false;
  return !/^(?:debug|info|warn|error|d?panic|fatal)$/.test(
    minorOf(to) === 4 ? level : level.toLowerCase(),
  );
}

/** The flags with their values where known, and one entry per feature gate or option of tokens. */
function flagsOf(member: MemberFacts, to: string): string[] {
  const commandLine = member.commandLine.value ?? [];
  const { flags = commandLine, settings = {} } = member;
  // A release ignores a variable that it does not know, but refuses a wrong value in one that it knows.
  const set = [
    'auth-token',
    'auto-compaction-mode',
    'discovery-fallback',
    'experimental-corrupt-check-time',
    'feature-gates',
    'log-level',
  ]
    .filter((name) => name in settings && !isUnknownTo(to)(`--${name}`))
    // In a file, etcd ignores this one.
    .filter((name) => name !== 'discovery-fallback' || !flags.includes(name))
    .map((name) => `--${name}=${settings[name]}`);
  const valued = [...commandLine.filter((flag) => flag.includes('=')), ...set];
  // The value of this variable is listed as a flag.
  const isIgnored = (flag: string): boolean =>
    flag.startsWith('--v2-deprecation=') &&
    flags.includes('ETCD_V2_DEPRECATION') &&
    minorOf(to) < 5;
  const others = flags.filter(
    (flag) => !isIgnored(flag) && !valued.some((each) => each.startsWith(`${flag}=`)),
  );
  return [...new Set([...others, ...valued])].flatMap((flag) => {
    const list = [gates, tokens].find((each) => flag.startsWith(each));
    const trimmed = list === gates ? flag.replaceAll(/\s*=\s*/g, '=') : flag;
    return list ? trimmed.replaceAll(/\s*,\s*/g, `,${list}`).split(',') : flag;
  });
}

const gates = '--feature-gates=';
const tokens = '--auth-token=';

/** The default logger of 3.4 writes to one standard stream. */
const lacksZap = (member: MemberFacts, to: string): boolean =>
  minorOf(to) === 4 &&
  /^3\.(?!4\.)/.test(member.version) &&
  !flagsOf(member, to).includes('--logger=zap') &&
  !/^(?:\["?)?(?:default|stderr|stdout)?(?:"?\])?$/.test(settingOf(member, 'log-outputs') ?? '');

function remedyFor(flag: string, to: string): string {
  if (flag.startsWith(gates) && minorOf(to) >= 6) return 'Remove this feature gate.';
  if (flag.startsWith(tokens)) return 'Sign tokens with another method and key, such as ES256.';
  if (flag.startsWith('--experimental-corrupt-check-time=-')) return 'Remove the flag.';
  if (flag.startsWith('--log-level='))
    return 'Use `debug`, `info`, `warn` or `error`, in lower case.';
  if (addedAfter(to).some((one) => isSame(flag, one)))
    return minorOf(to) < 5
      ? 'Remove the flag.'
      : 'Remove the flag, or replace it: most have `experimental-` before their name in the older version.';
  if (flagsLackedBy(to).some((one) => isSame(flag, one)))
    return 'Choose a later patch release, or remove the flag.';
  if (flag.includes('experimental'))
    return 'Remove the flag, or replace it: most keep their name without `experimental-`, and some became `--feature-gates`.';
  return /^--?enable-v2/.test(flag)
    ? 'Remove the flag, once no program uses the v2 API, as Patroni does with `etcd:`.'
    : 'Remove the flag.';
}

const addedAfter = (version: string): readonly string[] =>
  minorVersions[minorOf(version) + 1]?.addedFlags ?? [];

/** Variables, and settings in files, that are lost: etcd starts without them, and at most logs a warning. */
export function ignoredVariables({ members }: Pick<Facts, 'members'>, to: string): string[] {
  const isUnknown = isUnknownTo(to);
  const variables = members.flatMap(({ flags = [] }) =>
    flags.filter((each) => !each.startsWith('-') && isUnknown(asFlag(each))),
  );
  return [...new Set(variables)];
}

const asFlag = (name: string): string =>
  `--${name.toLowerCase().replace('etcd_', '').replaceAll('_', '-')}`;

function isUnknownTo(version: string): (flag: string) => boolean {
  const removed = removedUpTo(minorOf(version)).flatMap(([, names]) => names);
  return (flag) =>
    [...removed, ...addedAfter(version), ...flagsLackedBy(version)].some((one) =>
      isSame(flag, one),
    );
}

/** Flags with which a member of the release `from` starts, and one of `to` does not. */
export const flagsUnknownTo = (to: string, from: string): string[] => [
  ...flagsRemovedBetween(from, to),
  ...flagsLackedBy(to).filter((flag) => !flagsLackedBy(from).includes(flag)),
  ...(minorOf(from) > minorOf(to) ? addedAfter(to) : []),
];

/** Names of the flags that were removed after `from`, up to `to`. */
const flagsRemovedBetween = (from: string, to: string): string[] =>
  removedUpTo(minorOf(to))
    .filter(([minor]) => minor > minorOf(from))
    .flatMap(([, names]) => names);

/** The removed flags of every minor version up to this one. */
const removedUpTo = (minor: number) =>
  Object.entries(minorVersions)
    .map(([key, { removedFlags: names }]) => [Number(key), names] as const)
    .filter(([removedIn]) => removedIn <= minor);

/** Whether a flag of a command line, `-debug` or `--debug=true`, is the one in the table. */
function isSame(flag: string, removed: string): boolean {
  const given = flag.replace(/^-(?!-)/, '--');
  if (removed.endsWith('*')) return given.startsWith(removed.slice(0, -1));
  return given === removed || given.startsWith(`${removed}=`);
}
