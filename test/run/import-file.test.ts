import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

test('loads a file anew after an edit of it or of what it imports, and only then', () => {
  using folder = temporaryFolder();
  const part = written(folder.path, 'export const hold = 1;', 'the part.mts');
  const text = `import { hold } from './the part.mts'; export default { hold };`;
  const file = written(folder.path, text, 'own.mts');
  // The test runner has its own cache of modules.
  const program = `
    import { writeFileSync } from 'node:fs';
    import { importFile } from './src/run/import-file.ts';
    const [file, part] = process.argv.slice(1);
    const load = async () => (await importFile(file)).default;
    const seen = [await load(), (await load()) === (await load())];
    writeFileSync(part, 'export const hold = 2;');
    seen.push(await load());
    writeFileSync(file, 'export default 3;');
    console.log(JSON.stringify([...seen, await load()]));`;
  const words = ['--input-type=module', '--eval', program, file, part];
  const printed = execFileSync(process.execPath, words, { encoding: 'utf8' });
  expect(JSON.parse(printed)).toEqual([{ hold: 1 }, true, { hold: 2 }, 3]);
});
