import type { Source } from '../../backup/rescue/read-folder.ts';
import { DrillError } from '../../lib/errors.ts';

/** The members in copied folders, named as they were typed. `logs` are the values of `--wal-dir`. */
export function sourcesIn(folders: readonly string[], logs: readonly string[]): Source[] {
  const names = [...new Set(folders.map((path) => path.replace(/(?<=.)\/+$/, '')))];
  const logFolders = new Map(logs.map((pair) => splitLog(pair, names)));
  return names.map((name) => ({ name, dataFolder: name, logFolder: logFolders.get(name) }));
}

function splitLog(pair: string, names: readonly string[]): [string, string] {
  const name = names.find((each) => pair.startsWith(`${each}=`) || pair.startsWith(`${each}/=`));
  if (name !== undefined) return [name, pair.slice(pair.indexOf('=', name.length) + 1)];
  throw new DrillError(
    `\`--wal-dir ${pair}\` does not begin with one of the data folders. Write \`--wal-dir FOLDER=DIR\`, with FOLDER as you named it.`,
  );
}

/** Members with the default name, and a folder with the name of a member, are told apart by their place. */
export const withUniqueNames = <T extends Source>(
  sources: readonly T[],
  others: readonly Source[],
): T[] =>
  sources.map((each, at) =>
    [...sources, ...others].some((other) => other !== each && other.name === each.name)
      ? { ...each, name: `${each.name} (${at + 1})` }
      : each,
  );
