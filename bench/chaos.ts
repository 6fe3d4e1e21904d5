import { mkdirSync } from 'node:fs';
import { execa } from 'execa';
import { type RunResult, isFinished, readRuns } from '../src/report/matrix/results.ts';
import { table } from './lib/table.ts';

/**
 * `npm run bench:chaos [version] [runs]`: runs `chaos` on a release with known bugs, choosing well and by chance side by
 * side, and counts the runs in which each check fails. The next start continues.
 */
const [version = '3.5.5', repeat = '15'] = process.argv.slice(2);
const ways = ['well', 'by-chance'];

const searches = await Promise.all(ways.map(search));
const checks = [...new Set(searches.flat().flatMap(failedChecks))].toSorted();
const row = (title: string, count: (run: RunResult) => number | boolean): string[] => [
  title,
  ...searches.map((runs) => runs.reduce((sum, run) => sum + Number(count(run)), 0).toFixed(0)),
];
const rows = [
  [`etcd ${version}`, ...ways],
  row('runs', () => 1),
  row('minutes', ({ json }) => json.durationMs / 60_000),
  row('failed runs', (run) => failedChecks(run).length > 0),
  ...checks.map((check) => row(`  ${check}`, (run) => failedChecks(run).includes(check))),
];
process.stdout.write(`\n${table(rows)}\n`);

async function search(way: string): Promise<RunResult[]> {
  // One each, because choosing well learns from all runs in its folder.
  const folder = `reports/bench-chaos/${version}-${way}`;
  mkdirSync(folder, { recursive: true });
  const words = ['run', 'chaos', '--etcd', version, '--set', `choose=${way}`, '--repeat', repeat];
  const { exitCode } = await execa('./drill', [...words, '--workers', '1', '--resume', folder], {
    reject: false,
    // Through pipes, both write plain lines instead of redrawing the terminal.
    stdout: ['pipe', 'inherit'],
    stderr: ['pipe', 'inherit'],
  });
  if (exitCode === undefined || exitCode > 2)
    throw new Error(`The search in ${folder} ended with ${exitCode}. Run it again to continue.`);
  return (await readRuns([folder])).filter(isFinished);
}

function failedChecks({ json }: RunResult): string[] {
  return json.verdicts.flatMap(({ status, assertion }) => (status === 'violated' ? assertion : []));
}
