import { clauses } from '../../src/backup/rescue/judge/doubt.ts';
import { code, table } from './markdown.ts';
import { fieldsOf } from './source.ts';

/** What commands print with `--json`. */
export const outputSections = (): string[] => [
  '## JSON of `backup`',
  '`drill backup --json` prints one object if it has saved a backup, even if the exit code is not 0. Fields that do not apply are absent.',
  fieldTable('src/cli/backup/report-and-rotate.ts', 'BackupJson'),
  '## JSON of `rescue`',
  '`drill rescue --json` prints one object if the exit code is 0 or 2.',
  fieldTable('src/cli/rescue/rescue-json.ts', 'RescueJson'),
  table(
    ['code', 'writes may be missing because'],
    Object.entries(clauses).map(([name, clause]) => [code(name), clause]),
  ),
  '## JSON of `upgrade check`',
  '`drill upgrade check --json` prints one object, unless the exit code is 3.',
  fieldTable('src/cli/upgrade/result-json.ts', 'UpgradeJson'),
];

const fieldTable = (path: string, type: string): string =>
  table(
    ['field', 'what it is'],
    fieldsOf(path, type).map(({ name, doc }) => [code(name), doc.replace(/\.$/, '')]),
  );
