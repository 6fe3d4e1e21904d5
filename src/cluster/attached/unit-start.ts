import { isDeepStrictEqual } from 'node:util';
import { isAfterStart } from '../../etcd/diagnosis/edited.ts';
import type { Machine } from '../../etcd/diagnosis/machine.ts';
import { isSwitchedOn } from '../../etcd/is-switched-on.ts';
import { type EtcdInvocation, settingOf } from '../../etcd/settings.ts';
import { changed, changedAtMs, forces, scriptsChanged } from './file-times.ts';

/** Programs that are installed side by side have their version in the name. */
export const etcdNames = 'etcd(-v?[0-9][-.0-9A-Za-z_]*)?';

/** Sets `loaded` to the files of `$unit` that systemd has read, and `added` to the others. */
export const findUnitFiles = `show() { systemctl show -p "$1" "$unit" | sed "s/^$1=//"; }
loaded=$(show FragmentPath; show DropInPaths | tr ' ' '\\n')
# systemd does not ask for a reload after the first drop-in of a unit.
added=$(for folder in $(systemctl show -p UnitPath | sed 's/^UnitPath=//'); do
  for each in "$folder/$unit.d"/*.conf "$folder/\${unit%%@*}@.service.d"/*.conf; do [ ! -s "$each" ] || echo "$loaded" | grep -qF "/\${each##*/}" || echo "$each"; done
done)`;

/**
 * Prints when the files of `$unit` changed, for `unitStartOf`. It also prints its variables, and its command.
 * They show what times miss, such as a removed file.
 */
export const printUnitStart = `(
${changed}
${scriptsChanged}
${findUnitFiles}
is_program() { [ "$(head -c 4 "$1" | tail -c 3 | tr -d '\\0')" = ELF ]; }
${forces}
enters=$(show WorkingDirectory)
# With \`!\`, a unit starts in the root if the folder is missing.
case $enters in /*) echo "enters $enters" ;; !/*) [ -d "/proc/$pid/root\${enters#?}" ] && echo "enters \${enters#?}" || echo 'enters /' ;; esac
cd "$(show WorkingDirectory | sed 's/^!*//')"
on_disk() { printf '%s\\n' "$loaded" "$added" | while read -r each; do echo "$each"; sed -n 's/^[[:blank:]]*EnvironmentFile *= *-\\{0,1\\}//p' <"$each"; echo; done; }
program=$(show ExecStart | sed -n 's/^{ path=\\([^;]*\\) ;.*/\\1/p')
words_of() { show "$1" | sed -n 's/^{ path=[^;]*; argv\\[\\]=\\(.*\\) ; ignore_errors=.*/\\1/p'; }
words=$(words_of ExecStart)
program=$(command -v "$program" || command -v "/proc/$pid/root$program")
[ -n "$words" ] && [ -n "$program" ] || { echo 'next other'; exit; }
# systemd forgets a stopped unit that is not enabled, so it starts from the files even without a reload.
[ "$(show NeedDaemonReload)" != yes ] && [ -z "$added" ] || { echo 'next other'; on_disk | forces; }
printf 'runs %s\\n' "$words"
# systemd overlooks a file that was moved into place with an old date.
for each in $loaded; do changed "$each"; done
# Only its folder shows that a drop-in was removed.
for each in $(systemctl show -p UnitPath | sed 's/^UnitPath=//'); do [ ! -d "$each/$unit.d" ] || stat -c 'folder %Y' "$each/$unit.d"; done
words_of ExecStartPre | while read -r each; do echo 'prepares it'; scripts_changed "$each"; scripts_in "$each" | forces; done
# systemd creates these folders, and sets their mode. It corrects the owners below one only if its own is wrong.
for each in $(show StateDirectory | sed 's,[^ ][^ ]*,lib/&,g'; show LogsDirectory | sed 's,[^ ][^ ]*,log/&,g'); do
  case $(stat -Lc '%u:%g %A' "/proc/$pid/root/var/\${each%%:*}") in "$(stat -Lc %u:%g /proc/$pid) drwx"*) ;; *) echo "makes $each" ;; esac
done
IFS='
'
files=$(show EnvironmentFiles | sed 's/ (ignore_errors=[a-z]*)$//')
for each in $files; do changed "$each"; done
for each in $(show EnvironmentFiles | sed -n 's/ (ignore_errors=no)$//p'); do [ -e "$each" ] || echo 'next other'; done
if echo "\${program##*/}" | grep -qxE '${etcdNames}' && is_program "$program"; then
  printf 'starts %s\\n' "$words"
else
  scripts_changed "$words" | grep . || case $program in *sh) printf 'shell %s\\n' "$words" ;; esac
  scripts_in "$words" | forces $loaded
  { on_disk | while read -r each; do printf '%s\\n' $each; done; printf '%s\\n' $files; } | forces
fi
{ systemctl show-environment; show Environment; } | sed 's/^/sets /'
show UnsetEnvironment | sed 's/^/unsets /'
systemctl --version | head -n 1
for each in $files; do cat "$each"; echo; done | sed 's/^/reads /'
) 2>/dev/null`;

/** What the lines of `printUnitStart`, by their first word, say about the next start of a running etcd. */
export function unitStartOf(
  printed: (kind: string) => string[],
  running: EtcdInvocation,
): Pick<Machine, 'nextStart' | 'unitChangedAtMs'> {
  if (printed('next').length > 0) return { nextStart: 'other' };
  const dateOf = (...kinds: string[]) => {
    const unitChangedAtMs = changedAtMs(kinds.flatMap((kind) => printed(kind)).join());
    return { ...(unitChangedAtMs && { unitChangedAtMs }) };
  };
  const dated = dateOf('changed', 'folder');
  const variables = variablesOf(printed);
  const own = forEtcd(running.environment.map(nameAndValue));
  const [[command], [inShell]] = [printed('starts'), printed('shell')];
  const isStray = (name: string): boolean =>
    !variables.has(name) && inShell?.includes(name) === false;
  if ([...own.keys()].some(isStray)) return { ...dated, nextStart: 'other' };
  if (command === undefined || setBySystemd.test(command)) return dated;
  const isSame =
    isDeepStrictEqual(flagsIn(expanded(command, variables)), flagsIn(running.command.join(' '))) &&
    isDeepStrictEqual(forEtcd([...variables]), own);
  if (!isSame) return { ...dated, nextStart: 'other' };
  // `ExecStartPre` may write the files anew.
  if (printed('prepares').length > 0) return dated;
  // The temporary file of an editor changes the folder, too.
  return { ...dateOf('changed'), nextStart: 'same' };
}

/** If a script or another program starts etcd, only the times of the files tell. */
export const mayStartOtherwise = ({
  nextStart,
  unitChangedAtMs,
  startedAtMs,
}: Pick<Machine, 'nextStart' | 'unitChangedAtMs' | 'startedAtMs'> = {}): boolean =>
  nextStart === undefined ? isAfterStart(unitChangedAtMs, startedAtMs) : nextStart === 'other';

export const forcedStart: EtcdInvocation = {
  command: ['etcd', '--force-new-cluster'],
  environment: [],
};

/** `forcedStart` is only a suspicion: a script may have a condition. */
export const isSurelyForced = (next: EtcdInvocation | undefined): boolean =>
  next !== undefined &&
  next.command !== forcedStart.command &&
  isSwitchedOn(settingOf(next, 'force-new-cluster'));

/**
 * The flags and variables that the unit names now. Where a script or an unloaded edit hides them, only
 * `--force-new-cluster` counts, in any file that was edited since the start: in an older one, it has a condition.
 */
export function nextInvocationOf(printed: (kind: string) => string[]): EtcdInvocation {
  const variables = variablesOf(printed);
  const [editedMs, startedMs] = ['forces', 'started'].map((kind) =>
    changedAtMs(printed(kind).join()),
  );
  if (isAfterStart(editedMs, startedMs)) return forcedStart;
  // `ionice`, `env` or a shell may come before etcd.
  const words = flagsIn(expanded(printed('runs')[0] ?? '', variables));
  return {
    command: ['etcd', ...words],
    environment: [...forEtcd([...variables, ...words.map(nameAndValue)])].map((each) =>
      each.join('='),
    ),
  };
}

function variablesOf(printed: (kind: string) => string[]): Map<string, string> {
  const wordsOf = (kind: string): string[] =>
    (printed(kind).join(' ').match(word) ?? []).map(unquoted);
  const text = printed('reads').join('\n');
  // Before systemd 254, a backslash also continues a comment.
  const isOld = Number.parseInt(printed('systemd')[0] ?? '') < 254;
  const all = new Map([
    ...wordsOf('sets').map(nameAndValue),
    ...variablesIn(isOld ? text.replaceAll(/^[ \t]*[#;](?:[^\\\n]|\\.)*/gms, '') : text),
  ]);
  const unset = wordsOf('unsets');
  return new Map(
    [...all].filter(
      ([name, value]) => !unset.includes(name) && !unset.includes(`${name}=${value}`),
    ),
  );
}

const expanded = (command: string, variables: ReadonlyMap<string, string>): string =>
  command.replaceAll(
    /\$\$|\$\{(\w+)\}|(?<= )\$(\w+)(?= |$)/g,
    (_, braced?: string, plain?: string) => {
      const name = braced ?? plain;
      return name === undefined ? '$' : (variables.get(name) ?? '');
    },
  );

const setBySystemd = /\$\{?(?:[A-Z]+_DIRECTORY|HOME|INVOCATION_ID|LOGNAME|USER)\b/;

type Variable = readonly [name: string, value: string];

const nameAndValue = (text: string): Variable => {
  const [name = '', ...value] = text.split('=');
  return [name, value.join('=')];
};

/** Even an empty one makes etcd refuse the flag of that name. Those of a process are printed without line breaks. */
const forEtcd = (variables: readonly Variable[]): Map<string, string> =>
  new Map(
    variables
      .filter(([name]) => name.startsWith('ETCD_'))
      .map(([name, value]) => [name, value.replaceAll('\n', ' ')]),
  );

/** `systemctl` prints a command without its quotes, so none count. */
const flagsIn = (command: string): string[] =>
  (command.replaceAll(/["'\\]/g, '').match(/\S+/g) ?? []).slice(1);

const inQuotes = String.raw`'[^']*'|"(?:[^"\\]|\\.)*"`;
const word = new RegExp(String.raw`(?:${inQuotes}|\S)+`, 'gs');

const unquoted = (text: string): string =>
  text.replaceAll(new RegExp(inQuotes, 'gs'), (part) =>
    part.startsWith("'")
      ? part.slice(1, -1)
      : part.slice(1, -1).replaceAll(/\\\n|\\(["\\`$])/g, '$1'),
  );

/** By the rules of `EnvironmentFile=`: quotes count only at the start of a value, and `#` only at the start of a line. */
function variablesIn(text: string): Variable[] {
  const assignment = new RegExp(
    String.raw`^[ \t]*(\w+)[ \t]*=[ \t]*((?:${inQuotes})*)((?:[^\\\r\n]|\\.)*)`,
    'gms',
  );
  return [...text.matchAll(assignment)].map(([, name = '', start = '', rest = '']) => [
    name,
    unquoted(start) + rest.trim().replaceAll(/\\\n|\\(.)/g, '$1'),
  ]);
}
