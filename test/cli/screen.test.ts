import { expect, test } from 'vitest';
import { drill, drillHere } from '../fixtures/drill.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

test('an error shows terminal codes in a name as text', async () => {
  const { stderr } = await drillHere(['attach', 'a\u001B[2J\r.yaml']);
  expect(stderr).toContain('Cannot read a␛[2J␍.yaml: ');
  expect(stderr).not.toContain('\u001B');
});

test('an error of the file system is no bug in drill', async () => {
  using folder = temporaryFolder();
  written(folder.path, '', 'drills');
  expect(await drill(['init'], { cwd: folder.path })).toMatchObject({
    exitCode: 3,
    stderr: "drill: EEXIST: file already exists, mkdir 'drills'",
  });
});
