import { flagsIn, flagValue, withTakenFlags } from './flags.ts';

/** How an etcd process is started. */
export interface EtcdInvocation {
  /** The program, and its arguments. */
  readonly command: readonly string[];
  /** `NAME=value` each. */
  readonly environment: readonly string[];
  /** The content of its `--config-file`, which replaces both. */
  readonly file?: Readonly<Record<string, unknown>>;
  /** By the clock of its host. etcd reads the file only when it starts. */
  readonly fileChangedAtMs?: number;
  /** The command is that of a process, so a `$` in it is no variable. */
  readonly isLiteral?: true;
  /** A program in between may add settings, and the process cannot be read. */
  readonly isGuess?: boolean;
}

/** An etcd setting by the name of its flag, such as `listen-client-urls`, wherever etcd would take it from. */
export function settingOf(invocation: EtcdInvocation, name: string): string | undefined {
  const { environment, file } = invocation;
  const value = file
    ? settingIn(file, name)
    : (flagValue(wordsOf(invocation), name) ?? variableIn(environment, variableFor(name)));
  // etcd trims each URL, and a block of YAML ends with a line break.
  return name.endsWith('-urls') ? value?.replaceAll(/\s/g, '') : value;
}

/** An etcd that is started with only these flags. */
export const withFlags = (flags: readonly string[]): EtcdInvocation => ({
  command: ['etcd', ...flags],
  environment: [],
  isLiteral: true,
});

const variableFor = (name: string): string => `ETCD_${name.toUpperCase().replaceAll('-', '_')}`;

/** The name of the setting in `--data-dir=x`, `ETCD_DATA_DIR` or `data-dir`. */
export const nameIn = (text: string): string =>
  text
    .toLowerCase()
    .replaceAll(/^-+|^etcd_|=.*/gs, '')
    .replaceAll('_', '-');

/** The URLs that these settings list, without empty ones. */
export const urlsIn = (invocation: EtcdInvocation, ...settings: readonly string[]): string[] =>
  settings.flatMap((name) => settingOf(invocation, name)?.match(/[^,]+/g) ?? []);

export const dataFolderOf = (invocation: EtcdInvocation): string =>
  settingOf(invocation, 'data-dir') || `${settingOf(invocation, 'name') ?? 'default'}.etcd`;

/** False if a script may choose another one. */
export const knowsDataFolder = (invocation: EtcdInvocation): boolean =>
  !invocation.isGuess || /^\/[^$`]*$/.test(settingOf(invocation, 'data-dir') ?? '');

export const logFolderOf = (invocation: EtcdInvocation): string =>
  settingOf(invocation, 'wal-dir') || `${dataFolderOf(invocation)}/member/wal`;

/** The flags, variables and keys in the file of an etcd process, without their values: `--name`, `ETCD_NAME` and `name`. */
export function namesIn(invocation: EtcdInvocation): string[] {
  const { environment, file } = invocation;
  return [
    ...flagsIn(wordsOf(invocation)).flatMap(({ name }) => (name ? `--${name}` : [])),
    ...environment.flatMap((each) => /^ETCD_\w+(?==.)/s.exec(each)?.[0] ?? []),
    ...Object.keys(file ?? {}).filter((key) => !ofTls.test(key.replace(/^peer-(?!skip)/, ''))),
    ...Object.entries(sectionOf(file, 'client')).flatMap(([key, value]) => (value ? key : [])),
    ...Object.entries(sectionOf(file, 'peer')).flatMap(([key, value]) =>
      value ? `peer-${key}` : [],
    ),
  ];
}

/** A shell may be in between: `sh -c "etcd --name $NAME"`. Variables that only the shell knows stay as they are. */
export function wordsOf({ command, environment, isLiteral }: EtcdInvocation): string[] {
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
