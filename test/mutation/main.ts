import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { seededRandom } from '../../src/lib/random.ts';
import { lines } from '../fixtures/lines.ts';
import { type Mutant, mutantsOf } from './mutants.ts';
import { relatedTests } from './run-tests.ts';

/** What judges game days, exercises and merged results. No defect may slip through. */
const judges = [
  ...['check-plan', 'expect-alert', 'judge-day', 'judge-stage', 'settle', 'try-strike'].map(
    (name) => `gameday/${name}`,
  ),
  ...['debriefing', 'judge', 'missing-writes', 'untried-changes'].map((name) => `training/${name}`),
  ...['accepted', 'comparison', 'comparison-text', 'matrix', 'run-status'].map(
    (name) => `report/matrix/${name}`,
  ),
].map((name) => `src/${name}.ts`);

/**
 * `npm run test:mutation [-- FILE… | judges]`: puts one small defect at a time into the files that the last change
 * touched, or into those that judge, and lists those that no unit test notices. Works on a copy. `--most` limits the defects per file (20), which are drawn at
 * random by `--seed` (1). Exits with 0 if every defect was noticed.
 */
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { most: { type: 'string', default: '20' }, seed: { type: 'string', default: '1' } },
});
const named = positionals.includes('judges') ? judges : positionals;
const files = named.length > 0 ? named : await changedFiles();
const copy = mkdtempSync(join(tmpdir(), 'drill-mutation-'));
let unnoticed = 0;
try {
  for (const part of lines((await execa('git', ['ls-files', '-co', '--exclude-standard'])).stdout))
    cpSync(part, join(copy, part));
  symlinkSync(resolve('node_modules'), join(copy, 'node_modules'));
  process.chdir(copy);
  for (const file of files) unnoticed += await mutate(file);
} finally {
  rmSync(copy, { recursive: true });
}
process.exitCode = unnoticed === 0 ? 0 : 1;

/** Returns the number of defects that no test noticed. */
async function mutate(file: string): Promise<number> {
  const source = readFileSync(file, 'utf8');
  const random = seededRandom(Number(values.seed));
  const chosen = random.sample(mutantsOf(source).filter(isValid), Number(values.most));
  if (chosen.length === 0) return 0;
  await using tests = await relatedTests(file);
  let missed = chosen;
  for (const failing of tests.groups) {
    if (missed.length === 0) break;
    const before = await failing();
    if (before.length > 0)
      throw new Error(`These tests of ${file} fail without any defect: ${before.join(', ')}`);
    const left: Mutant[] = [];
    for (const mutant of missed) {
      writeFileSync(file, mutant.text);
      if ((await failing()).length === 0) left.push(mutant);
    }
    writeFileSync(file, source);
    missed = left;
  }
  for (const { line, before, after } of missed)
    process.stdout.write(`${file}:${line}\n  - ${before}\n  + ${after}\n`);
  const noticed = chosen.length - missed.length;
  process.stdout.write(`${file}: ${noticed} of ${chosen.length} defects noticed\n`);
  return missed.length;
}

/** A defect that does not compile proves nothing. */
function isValid({ text }: Mutant): boolean {
  try {
    stripTypeScriptTypes(text);
    return true;
  } catch {
    return false;
  }
}

/** What differs from `main`; on `main` itself, from the commit before. */
async function changedFiles(): Promise<string[]> {
  const { stdout: branch } = await execa('git', ['branch', '--show-current']);
  const base =
    branch === 'main' ? 'HEAD~1' : (await execa('git', ['merge-base', 'main', 'HEAD'])).stdout;
  const diff = ['diff', '--name-only', '--diff-filter=d', base, '--', 'src/**/*.ts'];
  return lines((await execa('git', diff)).stdout);
}
