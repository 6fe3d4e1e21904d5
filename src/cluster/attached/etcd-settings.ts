import { isIP } from 'node:net';
import { endpointOf, isWildcard } from '../../etcd/endpoint.ts';
import { flagValue, withTakenFlags } from '../../etcd/flag-value.ts';
import { quoted } from '../../lib/advice.ts';
import { DrillError } from '../../lib/errors.ts';
import type { Listener } from '../fault.ts';
import { changed, changedAtMs } from './file-times.ts';
import { parseSettings } from './parse-settings.ts';

/** How an etcd process was started. */
export interface EtcdInvocation {
  readonly command: readonly string[];
  /** `NAME=value` each. */
  readonly environment: readonly string[];
  /** The content of its `--config-file`, which replaces both. */
  readonly file?: Readonly<Record<string, unknown>>;
  /** By the clock of its host. etcd reads the file only when it starts. */
  readonly fileChangedAtMs?: number;
  /** The command is that of the running process, so a `$` in it is no variable. */
  readonly isLiteral?: true;
  /** A program in between may add settings, and the process cannot be read. */
  readonly isGuess?: boolean;
}

/** Prints a configuration file for `parseFile`, after a line with its times. Not every container has `stat`. */
export const printFile = (path: string): string =>
  `[ ! -p ${quoted(path)} ] && { ${changed}; echo $(changed ${quoted(path)} 2>/dev/null)
cat ${quoted(path)}; }`;

/** Prints the paths of the open files in a folder of /proc. The `readlink` of BusyBox takes only one link. */
export const openFiles = (folder: string): string =>
  `{ readlink ${folder}/fd/* || for fd in ${folder}/fd/*; do [ ! -f $fd ] || readlink $fd; done; } 2>/dev/null`;

export const dataFolderOf = (invocation: EtcdInvocation): string =>
  settingOf(invocation, 'data-dir') || `${settingOf(invocation, 'name') ?? 'default'}.etcd`;

export function parseFile(printed: string): Pick<EtcdInvocation, 'file' | 'fileChangedAtMs'> {
  const [, times = '', text = ''] = /^([^\n]*)\n(.*)$/s.exec(printed) ?? [];
  const fileChangedAtMs = changedAtMs(times);
  const file = parseSettings(text);
  return { file, ...(fileChangedAtMs && { fileChangedAtMs }) };
}

/** A configuration file that is gone or invalid. */
export class BrokenSettings extends DrillError {
  constructor(where: string, reason: string) {
    super(
      `Cannot read ${where}, the configuration file of etcd: ${reason.split('\n', 1)[0]?.replace(/:$/, '')}. Repair it, or etcd may not start again.`,
    );
  }
}

/** An etcd setting by the name of its flag, such as `listen-client-urls`. */
export function settingOf(invocation: EtcdInvocation, name: string): string | undefined {
  const value = rawSettingOf(invocation, name);
  // etcd trims each URL, and a block of YAML ends with a line break.
  return name.endsWith('-urls') ? value?.replaceAll(/\s/g, '') : value;
}

function rawSettingOf(invocation: EtcdInvocation, name: string): string | undefined {
  const { environment, file } = invocation;
  if (file) return settingIn(file, name);
  const words = wordsOf(invocation);
  return (
    flagValue(words, name) ??
    variableIn(environment, `ETCD_${name.toUpperCase().replaceAll('-', '_')}`)
  );
}

/**
 * The flags, variables and settings in the file of an etcd process: `--name`, `ETCD_NAME` and `name`. Their values may be
 * secret: they are kept only where newer releases refuse one of them.
 */
export function namesIn(invocation: EtcdInvocation): string[] {
  const { environment, file } = invocation;
  // With a file, etcd checks the second only on the command line.
  const valued = {
    logger: invocation,
    'v2-deprecation': file ? { command: wordsOf(invocation), environment: [] } : invocation,
  };
  return [
    ...wordsOf(invocation).flatMap(
      (word) => /^--?(?!(?:logger|v2-deprecation)(?:=|$))[a-z][\w-]*/.exec(word)?.[0] ?? [],
    ),
    ...Object.entries(valued).flatMap(([name, source]) => {
      const value = settingOf(source, name);
      return value === undefined ? [] : `--${name}=${value}`;
    }),
    ...environment.flatMap((each) => /^ETCD_\w+(?==.)/s.exec(each)?.[0] ?? []),
    ...Object.keys(file ?? {}).filter((key) => !ofTls.test(key.replace(/^peer-(?!skip)/, ''))),
    ...Object.entries(sectionOf(file, 'client')).flatMap(([key, value]) => (value ? key : [])),
    ...Object.entries(sectionOf(file, 'peer')).flatMap(([key, value]) =>
      value ? `peer-${key}` : [],
    ),
  ];
}

/** The URLs that these settings list, without empty ones. */
export const urlsIn = (invocation: EtcdInvocation, ...settings: readonly string[]): string[] =>
  settings.flatMap((name) => settingOf(invocation, name)?.match(/[^,]+/g) ?? []);

/** Where etcd listens for clients. Empty if that is not set. */
export function clientListenersOf(invocation: EtcdInvocation): Listener[] {
  return urlsIn(invocation, 'listen-client-urls').flatMap((url) => {
    if (!/^https?:.*:\d+\/?$/.test(url)) return [];
    const { address } = endpointOf(url.replace('//localhost:', '//127.0.0.1:'), 'http');
    const [, ip = '', port] = /^\[?(.*?)\]?:(\d+)$/.exec(address) ?? [];
    return { port: Number(port), ...(isIP(ip) !== 0 && !isWildcard(address) && { ip }) };
  });
}

/** Whether a command runs etcd: directly, or behind a shell or `tini`. An application with `--host etcd` does not. */
export const namesEtcd = (command: readonly string[]): boolean =>
  /(^|(^|\s)(--|-c|exec)\s+)(\S*\/)?etcd(\s|$)/.test(command.join(' '));

/** A shell may be in between: `sh -c "etcd --name $NAME"`. Variables that only the shell knows stay as they are. */
function wordsOf({ command, environment, isLiteral }: EtcdInvocation): string[] {
  if (isLiteral) return withTakenFlags(command);
  const expand = (whole: string, plain?: string, braced?: string, otherwise?: string): string =>
    variableIn(environment, plain ?? braced ?? '') ?? otherwise ?? whole;
  return command.flatMap((word) =>
    splitScript(word.replaceAll(/\$(?:(\w+)|\{(\w+)(?::?-([^}]*))?\})/g, expand)),
  );
}

/** A word with flags in it is a script. Any other may be a value with spaces, such as a common name. */
const splitScript = (word: string): string[] =>
  /\s["']?--?[a-z]/.test(word)
    ? (word.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).flatMap((each) =>
        splitScript(each.replaceAll(/["']/g, '')),
      )
    : [word];

/** etcd ignores empty variables. */
const variableIn = (environment: readonly string[], name: string): string | undefined =>
  environment.find((each) => each.startsWith(`${name}=`))?.slice(name.length + 1) || undefined;

/** In files, settings of TLS have shorter names in sections of their own. etcd ignores a key in the wrong place. */
function settingIn(file: Readonly<Record<string, unknown>>, name: string): string | undefined {
  // Only a flag or a variable names a revocation list.
  if (name.endsWith('-crl-file')) return undefined;
  const [, ofPeers, inSection = ''] = /^(peer-)?(?:cert-(?=allowed))?(.*)$/.exec(name) ?? [];
  const value = ofTls.test(inSection)
    ? sectionOf(file, ofPeers ? 'peer' : 'client')[inSection]
    : file[name];
  if (inSection.startsWith('allowed') && Array.isArray(value)) return value.join(',');
  if (value === undefined || value === null) return undefined;
  if (typeof value !== 'string') return JSON.stringify(value);
  // etcd reads YAML 1.1, in which `5_000` is a number.
  return /^\d+(?:_\d+)+$/.test(value) ? value.replaceAll('_', '') : value;
}

const ofTls =
  /^(?:(?:client-)?(?:cert|key)-file|client-cert-auth|(?:trusted-)?ca-file|auto-tls|allowed-(?:cn|hostname)|skip-client-san-verification)$/;

const sectionOf = (
  file: EtcdInvocation['file'],
  side: 'client' | 'peer',
): Record<string, unknown> =>
  Object.fromEntries(
    Object.entries(file?.[`${side}-transport-security`] ?? {}).filter(([key]) => ofTls.test(key)),
  );

/** Pattern for the end of the path of a log file. etcd also keeps their folder open, whose name may end in `.wal`. */
export const logFile = '/0[0-9a-f]*-[0-9a-f]*[.]wal';
