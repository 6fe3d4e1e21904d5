import { join } from 'node:path';
import minorOf from 'semver/functions/minor.js';
import { followCluster, type Tried, tryMoment } from '../test/fixtures/changes/try-moments.ts';
import { openResults } from './results.ts';

/**
 * `npm run soak:follow [3.5.35 …]`: follows a cluster of each version under the whole load with authentication, while its
 * members and the follower are killed and cut off. Then it replays seeded moments, and compares them with what the cluster
 * had. Run it again to continue.
 */
const named = process.argv.slice(2);
const versions = named.length > 0 ? named : ['3.5.35', '3.6.16', '3.7.5'];
const [rounds, samplesPerRound, momentsPerVersion] = [13, 3, 34];
/** A replay mostly waits for Docker and for the end of etcd. */
const momentsAtOnce = 3;

interface Result extends Tried {
  readonly version: string;
  readonly gaps: readonly string[];
}

const { folder, results, add, stopped } = openResults<Result>('soak-follow');

for (const version of versions) {
  if (stopped()) break;
  const settings = ['--set', `rounds=${rounds}`, '--set', `samples=${samplesPerRound}`];
  const run = await followCluster(
    join(folder, version),
    '--etcd',
    version,
    '--seed',
    `${minorOf(version) - 4}`,
    ...settings,
  );
  const samples = new Map(run.samples.map((each) => [each.revision, each]))
    .values()
    .take(momentsPerVersion)
    .filter(
      ({ revision }) =>
        !results.some((each) => each.version === version && each.revision === revision),
    );
  const work = async (): Promise<void> => {
    for (const sample of samples) {
      if (stopped()) return;
      const tried = await tryMoment(run, sample);
      add({ version, gaps: run.gaps, ...tried });
      process.stderr.write(`${version} ${tried.revision}: ${tried.problems[0] ?? 'equal'}\n`);
    }
  };
  await Promise.all(Array.from({ length: momentsAtOnce }, work));
}

const rows = [...Map.groupBy(results, ({ version }) => version)].map(([version, moments]) => ({
  version,
  moments: moments.length,
  'cross a kill or change': moments.filter(({ crossed }) => crossed > 0).length,
  'have leases': moments.filter(({ leasedKeys }) => leasedKeys > 0).length,
  'longest replay': Math.max(...moments.map(({ replayed }) => replayed)),
  gaps: moments[0]?.gaps.join(),
  differ: moments.filter(({ problems }) => problems.length > 0).length,
}));
console.table(rows);
const isMet = rows.every(
  (row) => row.differ === 0 && 2 * row['cross a kill or change'] >= row.moments,
);
process.exitCode = isMet && !stopped() ? 0 : 1;
