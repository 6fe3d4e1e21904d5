import { DrillError } from '../../lib/errors.ts';
import type { Joining } from '../member.ts';
import { type ClusterSpec, fieldFlags, flagName } from '../spec.ts';
import { tlsFlags } from '../tls-flags.ts';

/** The flags of a member that follow from its sandbox, not from the spec. */
export interface MemberPlace extends Joining {
  readonly name: string;
  readonly address: string;
  readonly token: string;
}

/** Flags that not every version of etcd has, or not under this name. */
export const askedFlags = (spec: ClusterSpec): string[] =>
  [...portableFlags(spec), ...spec.extraFlags].map(withStderr);

/** The flags that each version gets under the name that it knows. */
function portableFlags(spec: ClusterSpec): string[] {
  const ofFields = Object.entries(fieldFlags(spec)).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}=${value}`],
  );
  return [...ofFields, ...(spec.portableFlags ?? [])];
}

/** drill judges by the log, so it must get what etcd writes to a file. */
const withStderr = (flag: string): string =>
  /^--?log-outputs=(?!.*\b(?:default|stdout|stderr)(?:,|$))/.test(flag) ? `${flag},stderr` : flag;

/** The command line of one member. Throws if it needs a flag that is not among `known`, the flags of its etcd. */
export function etcdCommand(
  spec: ClusterSpec,
  place: MemberPlace,
  known: ReadonlySet<string>,
  version: string,
): string[] {
  const scheme = spec.tls ? 'https' : 'http';
  const respelled = portableFlags(spec)
    .filter((flag) => !isIgnored(flag, known))
    .map((flag) => spellingOf(flag, known) ?? flag);
  const flags = [...respelled, ...spec.extraFlags];
  for (const flag of flags) requireKnown(flag, known, version);
  return [
    'etcd',
    `--name=${place.name}`,
    '--data-dir=/data/etcd',
    ...(spec.disks.wal === undefined ? [] : ['--wal-dir=/wal/etcd']),
    `--listen-peer-urls=${scheme}://0.0.0.0:2380`,
    `--listen-client-urls=${scheme}://0.0.0.0:2379`,
    `--initial-advertise-peer-urls=${scheme}://${place.address}:2380`,
    `--advertise-client-urls=${scheme}://${place.address}:2379`,
    ...(spec.tls ? tlsFlags : []),
    `--initial-cluster=${place.initialCluster.join(',')}`,
    `--initial-cluster-token=${place.token}`,
    `--initial-cluster-state=${place.state}`,
    `--heartbeat-interval=${spec.heartbeatMs}`,
    `--election-timeout=${spec.electionMs}`,
    // 3.3 has only the old format, and 3.5 and later only this one.
    ...(version.startsWith('3.3.') ? [] : ['--logger=zap']),
    // Every connection logs in, which must not slow down the machine. 3.3 has no such flag.
    ...(spec.auth && !version.startsWith('3.3.') ? ['--bcrypt-cost=4'] : []),
    ...flags.map(withStderr),
  ];
}

/** Older releases work without these flags, in their own way. */
const optionalFlags = ['snapshot-catchup-entries', 'compaction-batch-limit'];

const isIgnored = (flag: string, known: ReadonlySet<string>): boolean =>
  optionalFlags.includes(flagName(flag)) && spellingOf(flag, known) === undefined;

/** Names the flags that this etcd runs without. */
export const flagWarnings = (
  spec: ClusterSpec,
  known: ReadonlySet<string>,
  version: string,
): string[] =>
  portableFlags(spec)
    .filter((flag) => isIgnored(flag, known))
    .map((flag) => `etcd ${version} runs without \`${flag}\`, because it has no such flag.`);

/** Feature gates that replace a flag since 3.6, by the name of the flag without `experimental-`. */
const gates: Readonly<Record<string, string>> = {
  'initial-corrupt-check': 'InitialCorruptCheck',
  'compact-hash-check-enabled': 'CompactHashCheck',
  'txn-mode-write-with-shared-buffer': 'TxnModeWriteWithSharedBuffer',
  'stop-grpc-service-on-defrag': 'StopGRPCServiceOnDefrag',
  'enable-lease-checkpoint': 'LeaseCheckpoint',
};

/** What a flag sets, under whichever name; of `--feature-gates`, its first gate. */
export function settingIn(flag: string): string {
  const [name] = namesOf(flag);
  return name === 'feature-gates' ? (flag.split('=')[1] ?? name) : (gates[name] ?? name);
}

/** One flag for each of several feature gates. */
export const splitGates = (flag: string): string[] =>
  flagName(flag) === 'feature-gates' && flag.includes('=')
    ? flag
        .slice(flag.indexOf('=') + 1)
        .split(',')
        .map((gate) => `--feature-gates=${gate}`)
    : [flag];

function requireKnown(flag: string, known: ReadonlySet<string>, version: string): void {
  if (known.has(flagName(flag))) return;
  const spelling = spellingOf(flag, known);
  const remedy =
    spelling === undefined
      ? 'leave it out, or choose another version with `--etcd`'
      : `write \`${spelling}\`, also in your own configuration. To test several versions with one flag, move it to \`portableFlags\``;
  throw new DrillError(`etcd ${version} has no flag \`--${flagName(flag)}\`: ${remedy}.`);
}

/** The names that a flag may have: releases add and drop `experimental-`. */
export function namesOf(flag: string): [plain: string, experimental: string] {
  const plain = flagName(flag).replace(/^experimental-/, '');
  return [plain, `experimental-${plain}`];
}

/** The flag as this version of etcd spells it; undefined if it has no such setting. */
function spellingOf(flag: string, known: ReadonlySet<string>): string | undefined {
  const name = flagName(flag);
  if (known.has(name)) return flag;
  const value = flag.includes('=') ? flag.slice(flag.indexOf('=')) : '';
  const names = namesOf(flag);
  const gate = gates[names[0]];
  if (gate && known.has('feature-gates')) return `--feature-gates=${gate}${value || '=true'}`;
  const other = names.find((spelling) => known.has(spelling));
  return other && `--${other}${value}`;
}

/** The flags that `etcd --help` lists at the beginning of a line; ignores those in descriptions. */
export const flagsInHelp = (help: string): Set<string> =>
  new Set([...help.matchAll(/^\s+--([a-z][a-z0-9-]*)/gm)].map((match) => match[1] ?? ''));
