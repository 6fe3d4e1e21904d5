import { expect, test } from 'vitest';
import { runFolder } from '../../src/cli/run-folder.ts';
import { drillHere } from '../fixtures/drill.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

test('a file of a run stands for its folder, and any other file is refused', async () => {
  using folder = temporaryFolder();
  const file = written(folder.path, '', 'report.html');
  expect((await drillHere(['check', file])).stderr).toBe(
    `drill: ${file} is a file. Name the folder of a run, or add \`--format\` for the history of another tool.`,
  );
  written(folder.path, '', 'journal.jsonl');
  expect(runFolder(file)).toBe(folder.path);
});
