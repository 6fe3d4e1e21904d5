import { quoted } from '../../lib/advice.ts';
import { taggedLines } from './tagged-lines.ts';

/** When the files that start etcd were last changed, by the clock of their host. */
export interface StartFiles {
  readonly changedAtMs: number | undefined;
  /** Of the scripts that contain `--force-new-cluster`. It may have a condition there. */
  readonly forcedAtMs: number | undefined;
  readonly hasScript: boolean;
}

/** Prints when a file, or the link to it, was written or moved into place. The argument is a word of a shell. */
export const printChanged = (file: string): string =>
  `{ stat -Lc 'changed %Z' ${file}; stat -c 'changed %Z' ${file}; } 2>/dev/null`;

/** The flag or its variable, switched on or set from a variable, outside a comment. */
const forces = '^[^#]*(-force-new-cluster($|[^=])|(force-new-cluster|FORCE_NEW_CLUSTER)=.?[$1tT])';

/** Prints for `startFilesIn` the times of these files, and of the scripts that a command names by their path or on the PATH. */
export function printStartFiles(command: readonly string[], files: readonly string[] = []): string {
  const names = command.flatMap((word) => word.split(/[\s;&|"']+/)).filter(isFileName);
  return `for file in ${files.map(quoted).join(' ')}; do ${printChanged('"$file"')}; done
for name in ${names.map(quoted).join(' ')}; do
  [ -f "$name" ] && file=$name || file=$(command -v "$name")
  [ -f "$file" ] || continue
  case $file:$(head -c 2 "$file" | tr -d '\\0') in *.sh:* | *.env:* | *':#!') ;; *) continue ;; esac
  echo "script $file"
  ${printChanged('"$file"')}
  ! grep -qE ${quoted(forces)} "$file" || ${printChanged('"$file"')} | sed s/changed/forced/
done; true`;
}

const isFileName = (word: string): boolean => /^[\w./][\w./@+-]*$/.test(word);

export function startFilesIn(printed: string): StartFiles {
  const lines = taggedLines(printed.split('\n'));
  return {
    changedAtMs: latestMs(lines('changed').join()),
    forcedAtMs: latestMs(lines('forced').join()),
    hasScript: lines('script').length > 0,
  };
}

/** The latest of the times in a text, which are in seconds. */
export function latestMs(printed: string): number | undefined {
  const seconds = Math.max(0, ...(printed.match(/\d+/g) ?? []).map(Number));
  return seconds > 0 ? 1000 * seconds : undefined;
}
