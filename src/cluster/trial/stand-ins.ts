import { flagsIn, withTakenFlags } from '../../etcd/flags.ts';
import { type EtcdInvocation, nameIn, settingOf, urlsIn } from '../../etcd/settings.ts';

/** The folder of a trial's own files. */
export const trialFolder = '/trial';
/** One more client port, without TLS, at which the trial asks etcd for its status. */
export const probeUrl = 'http://127.0.2.1:32379';

/** Takes the place of every text that may be secret. */
const hidden = 'hidden';

/**
 * The same flags, variables and keys, with values that work for a single member without a network. A value stays only if
 * it is a number, a duration or a switch, or if its setting is known to be no secret.
 *
 * @param keepsFiles the trial has a copy of the member's files, so their paths stay
 */
export function withStandIns(given: EtcdInvocation, keepsFiles: boolean): EtcdInvocation {
  const { command, environment, file } = withDefaults(given);
  const standIn = standInsFor(given, keepsFiles);
  const isKept = (text: string): boolean => !isLeftOut(nameIn(text), given);
  const inFile = (name: string, value: unknown): unknown => {
    if (Array.isArray(value)) return value.map((each) => inFile(name, each));
    if (typeof value === 'string') return standIn(name, value);
    if (value === null) return value;
    if (typeof value !== 'object') return secret.test(name) ? 0 : value;
    const kept = Object.entries(value).filter(([key]) => isKept(key));
    return Object.fromEntries(kept.map(([key, each]) => [key, inFile(key, each)]));
  };
  const words = flagsIn(withTakenFlags(command.slice(1))).flatMap(({ name, value, isApart }) => {
    if (name === undefined) return hidden;
    if (!isKept(name)) return [];
    if (value === undefined) return `--${name}`;
    return isApart ? [`--${name}`, standIn(name, value)] : `--${name}=${standIn(name, value)}`;
  });
  return {
    command: ['etcd', ...words],
    environment: environment
      .filter((each) => each.startsWith('ETCD_') && isKept(each))
      .map((each) => each.replace(/(?<==).*/s, (value) => standIn(nameIn(each), value))),
    ...(file && { file: inFile('', file) as Record<string, unknown> }),
  };
}

/** Names the settings that a trial must replace even if the member leaves them to etcd. */
function withDefaults(given: EtcdInvocation): EtcdInvocation {
  const missing = Object.entries({
    'initial-cluster': hidden,
    'listen-client-urls': 'http://localhost:2379',
    'advertise-client-urls': 'http://localhost:2379',
  }).filter(([name]) => settingOf(given, name) === undefined);
  if (given.file) return { ...given, file: { ...given.file, ...Object.fromEntries(missing) } };
  const flags = missing.map(([name, value]) => `--${name}=${value}`);
  // Even an empty variable conflicts with its flag.
  const environment = given.environment.filter((each) =>
    missing.every(([name]) => name !== nameIn(each)),
  );
  return { command: given.command.toSpliced(1, 0, ...flags), environment };
}

const leftOut = [
  // A member with data skips discovery, which needs a network, and is no proxy.
  'discovery',
  'discovery-config',
  'discovery-srv',
  'proxy',
  // These depend on the machine.
  'experimental-memory-mlock',
  'memory-mlock',
  'unsupported-arch',
];

function isLeftOut(name: string, given: EtcdInvocation): boolean {
  const together = ['discovery-token', 'discovery-endpoints'];
  if (together.includes(name)) return together.every((each) => settingOf(given, each));
  return leftOut.includes(name);
}

const secret = /pass|secret|credential|(?:token|user|key)$/;
const plainValue = /^(?:-?[\d._]+|-?(?:[\d.]+(?:[nuµm]?s|m|h))+|[tfyn]|true|false|yes|no|on|off)$/i;
/** Settings whose value is one of a few words, which differ between releases. */
const choice =
  /^(?:auto-compaction-mode|cipher-suites|discovery-fallback|feature-gates|initial-cluster-state|log-(?:format|level|package-levels|rotation-config-json)|logger|metrics|tls-m(?:in|ax)-version|v2-deprecation|.*freelist-type)$/;

const files = [
  [/^config-file$/, 'etcd.yaml'],
  [/^data-dir$/, 'data'],
  [/^wal-dir$/, 'wal'],
  [/cert-file$/, 'cert.pem'],
  [/key-file$/, 'key.pem'],
  [/ca-file$/, 'ca.pem'],
  [/crl-file$/, 'revoked.der'],
] as const;

function standInsFor(given: EtcdInvocation, keepsFiles: boolean) {
  const addresses = loopbackAddresses();
  const standIn = (name: string, value: string): string => {
    if (name === 'initial-cluster') return alone();
    if (value === '') return value;
    const file = files.find(([pattern]) => pattern.test(name))?.[1];
    if (file !== undefined) return keepsFiles ? value : `${trialFolder}/${file}`;
    if (name === 'initial-cluster-state' && value === 'existing') return 'new';
    if (name === 'listen-client-urls') return `${addresses(value.trim())},${probeUrl}`;
    if (name.endsWith('-urls') || name === 'cors') return addresses(value);
    if (name === 'auth-token') return value.replaceAll(/(priv|pub)-key=[^,]*/g, tokenKey);
    if (/^log-outputs?$/.test(name)) return keepsFiles ? value : value.replaceAll(/[^,]+/g, output);
    return choice.test(name) || (plainValue.test(value) && !secret.test(name)) ? value : hidden;
  };
  const alone = (): string => {
    const name = standIn('name', settingOf(given, 'name') ?? '') || 'default';
    const urls = urlsIn(given, 'initial-advertise-peer-urls');
    const own = urls.length > 0 ? urls : ['http://localhost:2380'];
    return own.map((url) => `${name}=${addresses(url)}`).join(',');
  };
  return standIn;
}

const tokenKey = (_: string, kind: string): string => `${kind}-key=${trialFolder}/${kind}.pem`;

/** A file stays a file, but one that shows why etcd exits. */
function output(given: string): string {
  if (given === 'systemd/journal') return 'stderr';
  return ['default', 'stderr', 'stdout'].includes(given) ? given : '/dev/stderr';
}

/** Gives each host in a list of URLs a loopback address of its own. All that etcd may refuse in a URL stays. */
function loopbackAddresses(): (urls: string) => string {
  const hosts: string[] = [];
  const numberOf = (host: string): number => hosts.indexOf(host) + 1 || hosts.push(host);
  const replace = (host: string): string => {
    if (host === 'localhost' || host === '') return host;
    const address = `127.0.1.${numberOf(host)}`;
    return /^\[[^:]*\]$/.test(host) ? `[${address}]` : address;
  };
  return (urls) =>
    urls
      .replaceAll(/(?<=\/\/)[^/,]*@/g, '')
      .replaceAll(/(?<=https?:\/\/)(?:\[[^\]]*\]|[^:/,\s]*)/gi, replace)
      .replaceAll(/(?<=unixs?:\/\/)\/[^,]*/g, (path) => `${trialFolder}/${numberOf(path)}.sock`);
}
