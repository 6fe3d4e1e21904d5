import { parseEnv } from 'node:util';
import { quoted } from '../../lib/advice.ts';
import { isEtcdProgram } from './replaced-program.ts';

/** Returns the output of a script on a host. */
export type Run = (script: string) => Promise<string>;

/** What the files of a service say, whether or not systemd has loaded them. */
export interface SystemdUnit {
  /** Of `ExecStart`, with the values of its variables, and without a shell that does nothing but start etcd. */
  readonly command: readonly string[];
  readonly variables: ReadonlyMap<string, string>;
  /** That shell computes a setting, as in `--name $(hostname)`. */
  readonly isComputed?: boolean;
  readonly workingFolder: string;
  /** The unit, its drop-ins, and its files of variables. */
  readonly files: readonly string[];
}

/** A unit that does not exist has no command. Specifiers stay as they are, except those for the name of the unit. */
export async function readUnit(name: string, run: Run): Promise<SystemdUnit> {
  const text = withName(await run(`systemctl cat ${quoted(name)} 2>/dev/null || true`), name);
  const values = (key: string): string[] => directive(withoutComments(text), key);
  const variableFiles = values('EnvironmentFile').map((file) => file.replace(/^-/, ''));
  const assignments = await run(
    `for file in ${variableFiles.map(quoted).join(' ')}; do [ ! -f "$file" ] || { cat "$file"; echo; }; done`,
  );
  const variables = new Map([
    ...values('Environment').flatMap(wordsOf).map(nameAndValue),
    ...variablesIn(assignments),
  ]);
  const start = (values('ExecStart').at(-1) ?? '').replace(/^[-@+!:]+/, '');
  const command = expandedWords(start, variables);
  return {
    ...(behindShell(command, variables) ?? { command, variables }),
    workingFolder: values('WorkingDirectory').at(-1)?.replace(/^-/, '') ?? '/',
    // `systemctl cat` names each file in a comment.
    files: [...(text.match(/(?<=^# )\/\S+\.(?:service|conf)$/gm) ?? []), ...variableFiles],
  };
}

function withName(text: string, name: string): string {
  const short = name.replace(/\.service$/, '');
  const [prefix = '', instance = ''] = short.split('@');
  return text.replaceAll('%N', short).replaceAll('%p', prefix).replaceAll('%i', instance);
}

/** Also joins the lines that a backslash continues. */
const withoutComments = (text: string): string =>
  text.replaceAll(/^[ \t]*[#;].*\n?/gm, '').replaceAll(/\\(?:\r?\n|$)/g, ' ');

/** The values of a directive in a unit and its drop-ins. An empty value discards those before it. */
function directive(text: string, key: string): string[] {
  const found = text.matchAll(new RegExp(String.raw`^[ \t]*${key} *=(.*)`, 'gm'));
  const values = [...found].map(([, value = '']) => value.trim());
  return values.slice(values.lastIndexOf('') + 1);
}

/** systemd empties an unknown `${NAME}`, and drops an unknown `$NAME` that is a whole word. Others are left to a shell. */
function expandedWords(line: string, variables: SystemdUnit['variables']): string[] {
  const expanded = line.replaceAll(
    /\$\$?(?:\{(\w+)\}|(\w+))/g,
    (whole, braced?: string, plain?: string) =>
      variables.get(braced ?? plain ?? '') ?? (whole.startsWith('${') ? '' : whole),
  );
  return wordsOf(expanded).filter((word) => !/^\$\w+$/.test(word));
}

/** What `bash -c "GOMAXPROCS=$(nproc) /usr/bin/etcd"` starts, as on RHEL. Undefined if the shell does anything else. */
function behindShell(
  [shell = '', option = '', script = '', ...rest]: readonly string[],
  variables: SystemdUnit['variables'],
): Pick<SystemdUnit, 'command' | 'variables' | 'isComputed'> | undefined {
  const isShell = /(?:^|\/)(?:ba|da)?sh$/.test(shell) && /^-[eux]*c$/.test(option);
  if (!isShell || rest.length > 0 || /[;&|<>]/.test(script.replaceAll(enclosed, '')))
    return undefined;
  const words = wordsOf(script);
  const start = words.findIndex((word) => word !== 'exec' && !/^\w+=/.test(word));
  if (!isEtcdProgram(words[start] ?? '')) return undefined;
  const command = words.slice(start);
  const assigned = words.slice(0, start).filter((word) => word.startsWith('ETCD_'));
  return {
    command,
    variables: new Map([...variables, ...assigned.map(nameAndValue)]),
    isComputed: [...assigned, ...command].some((word) => /[$`]/.test(word)),
  };
}

/** Text in quotes, or in `$(…)`. */
const enclosed = /"(?:\\.|[^"\\])*"|'[^']*'|\$\([^)]*\)/g;

/** Splits at spaces outside of such text, and removes the quotes. */
const wordsOf = (text: string): string[] =>
  (text.match(new RegExp(String.raw`(?:${enclosed.source}|\S)+`, 'g')) ?? []).map((word) =>
    word.replaceAll(enclosed, unquoted),
  );

function unquoted(text: string): string {
  if (text.startsWith('$')) return text;
  const inner = text.slice(1, -1);
  return text.startsWith('"') ? inner.replaceAll(/\\(["\\])/g, '$1') : inner;
}

function nameAndValue(assignment: string): [string, string] {
  const [name = '', ...value] = assignment.split('=');
  return [name, value.join('=')];
}

const variablesIn = (text: string): [string, string][] =>
  Object.entries(parseEnv(withoutComments(text))).map(([name, value = '']) => [name, value]);
