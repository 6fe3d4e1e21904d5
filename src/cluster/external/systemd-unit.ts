import { parseEnv } from 'node:util';
import { quoted } from '../../lib/advice.ts';

/** Returns the output of a script on a host. */
export type Run = (script: string) => Promise<string>;

/** What the files of a service say, whether or not systemd has loaded them. */
export interface SystemdUnit {
  /** Of `ExecStart`, with the values of its variables. */
  readonly command: readonly string[];
  readonly variables: ReadonlyMap<string, string>;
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
  const start = (values('ExecStart').at(-1) ?? '')
    .replace(/^[-@+!:]+/, '')
    .replaceAll(/\$\{?(\w+)\}?/g, (_, variable: string) => variables.get(variable) ?? '');
  return {
    command: wordsOf(start),
    variables,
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

/** Splits at spaces outside of quotes. */
const wordsOf = (text: string): string[] =>
  (text.match(/(?:"[^"]*"|'[^']*'|\S)+/g) ?? []).map((word) =>
    word.replaceAll(/"([^"]*)"|'([^']*)'/g, '$1$2'),
  );

function nameAndValue(assignment: string): [string, string] {
  const [name = '', ...value] = assignment.split('=');
  return [name, value.join('=')];
}

const variablesIn = (text: string): [string, string][] =>
  Object.entries(parseEnv(withoutComments(text))).map(([name, value = '']) => [name, value]);
