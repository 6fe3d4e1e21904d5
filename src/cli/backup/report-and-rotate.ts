import type { Backup } from '../../backup/take/take-backup.ts';
import { backupLine, comparisonLines, downgradeLines } from './backup-lines.ts';

/** Prints the new backup even if removing old ones fails. JSON is one document, with what was removed. */
export async function reportAndRotate(
  { path, manifest, comparison, downgradeTo }: Backup,
  json: boolean,
  rotate: () => Promise<readonly string[]>,
  print: (text: string) => void,
): Promise<void> {
  if (!json)
    print(
      [
        `saved ${path}`,
        `  ${backupLine(manifest)}`,
        ...comparisonLines(comparison),
        ...downgradeLines(downgradeTo),
      ].join('\n'),
    );
  let removed: readonly string[] = [];
  try {
    removed = await rotate();
  } finally {
    if (json) print(JSON.stringify({ path, manifest, comparison, downgradeTo, removed }, null, 2));
  }
  if (!json) for (const name of removed) print(`removed ${name}`);
}
