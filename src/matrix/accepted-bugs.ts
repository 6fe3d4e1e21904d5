import { assertionNames } from '../assertions/registry.ts';
import { DrillError } from '../lib/errors.ts';
import { didYouMean, suggest } from '../lib/suggest.ts';
import { type AcceptedBug, readAccepted } from '../report/matrix/accepted.ts';

/** The known bugs in a file for `--accepted`. A misspelt check would excuse nothing, which shows only when it fails. */
export function acceptedBugs(path: string): readonly AcceptedBug[] {
  const bugs = readAccepted(path);
  const unknown = bugs
    .flatMap(({ check }) => check ?? [])
    .find((check) => !assertionNames.includes(check));
  if (unknown === undefined) return bugs;
  throw new DrillError(
    `${path}: there is no check \`${unknown}\`${didYouMean(suggest(unknown, assertionNames))} The \`run.json\` of a run has the names of its checks.`,
  );
}
