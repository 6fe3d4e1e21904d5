import { join } from 'node:path';
import { type Case, drawCase } from '../test/fixtures/rescue/cases.ts';
import { crashCluster, type Tried, tryCase } from '../test/fixtures/rescue/try-case.ts';
import { openResults } from './results.ts';

/**
 * `npm run soak:rescue [cases] [3.5.35 3.7.5-kill …]`: crashes a cluster of each version in both ways, damages copies of its
 * folders in 25 seeded ways, and judges what `drill rescue` saves by the recorded history. Run it again to continue,
 * and to repeat the cases that failed.
 */
const versions = ['3.4.23', '3.5.35', '3.6.16', '3.7.5'];
/** A replay mostly waits for Docker and for the end of etcd. */
const casesAtOnce = 3;
const [casesPerCrash = '25', ...chosen] = process.argv.slice(2);

interface Result extends Tried, Case {
  readonly cluster: string;
}

const { folder, results, add, stopped } = openResults<Result>('soak-rescue');
const latest = (): Result[] => [...new Map(results.map((each) => [each.seed, each])).values()];

const clusters = versions.flatMap((version, row) =>
  ['kill', 'power-cut'].map((crash, column) => ({
    name: `${version}-${crash}`,
    firstSeed: 1000 * (2 * row + column + 1),
    words: [
      '--etcd',
      version,
      '--auth',
      '--set',
      `crash=${crash}`,
      '--set',
      `lag=${(row + column) % 2 === 0}`,
    ],
  })),
);

for (const { name, firstSeed, words } of clusters) {
  if (stopped() || (chosen.length > 0 && !chosen.some((each) => name.startsWith(each)))) continue;
  const crash = await crashCluster(join(folder, name), ...words);
  const seeds = Array.from({ length: Number(casesPerCrash) }, (_, at) => firstSeed + at)
    .filter((seed) => !latest().some((each) => each.seed === seed && each.problems.length === 0))
    .values();
  const work = async (): Promise<void> => {
    for (const seed of seeds) if (!stopped()) await runCase(name, crash, seed);
  };
  await Promise.all(Array.from({ length: casesAtOnce }, work));
}

const rows = [...Map.groupBy(latest(), ({ cluster }) => cluster)].map(([cluster, cases]) => {
  const ending = (code: number): Result[] => cases.filter(({ exitCode }) => exitCode === code);
  const lacking = (code: number): number => ending(code).filter(({ lost }) => lost !== 0).length;
  return {
    cluster,
    writes: Math.max(...cases.map(({ writes = 0 }) => writes)),
    'exit 0': ending(0).length,
    'exit 0, lacks writes': lacking(0),
    'exit 2': ending(2).length,
    'exit 2, lacks writes': lacking(2),
    'exit 1': ending(1).length,
    failed: cases.filter(({ problems }) => problems.length > 0).length,
  };
});
console.table(rows);
process.exitCode = stopped() || rows.some(({ failed }) => failed > 0) ? 1 : 0;

async function runCase(cluster: string, crash: string, seed: number): Promise<void> {
  const drawn = { ...drawCase(seed), isRotated: seed % 2 === 1 };
  const tried = await tryCase(crash, drawn);
  if (stopped()) return; // Ctrl-C also ended the command
  add({ cluster, ...drawn, ...tried });
  const { exitCode, lost = '–', doubts, problems } = tried;
  process.stderr.write(
    `${cluster} ${seed}: exit ${exitCode}, ${lost} lost ${[...doubts, ...problems].join(' ')}\n`,
  );
}
