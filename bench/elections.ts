import { startMembers } from '../test/fixtures/docker/members.ts';
import { median } from './lib/figures.ts';
import { table } from './lib/table.ts';

/**
 * `npm run bench:elections [trials]`: the time from the first start of etcd to the first leader, by cluster
 * size, and the time to start and remove the cluster. Medians of five clusters.
 */
const targetsMs = [
  [3, 1500],
  [5, 2200],
  [7, 3000],
] as const;
const trials = Number(process.argv[2] ?? 5);

const rows = [['members', 'first leader', 'target', 'of target', 'cluster up', 'removed']];
for (const [members, targetMs] of targetsMs) {
  const samples: Sample[] = [];
  for (let trial = 0; trial < trials; trial++) samples.push(await measure(members));
  const medianOf = (figure: keyof Sample): number =>
    Math.round(median(samples.map((sample) => sample[figure])));
  const leaderMs = medianOf('leaderMs');
  rows.push([
    String(members),
    `${leaderMs} ms`,
    `${targetMs} ms`,
    `${Math.round((100 * leaderMs) / targetMs)}%`,
    `${medianOf('upMs')} ms`,
    `${medianOf('removedMs')} ms`,
  ]);
}
process.stdout.write(`${table(rows)}\n`);
process.exit();

interface Sample {
  readonly leaderMs: number;
  readonly upMs: number;
  readonly removedMs: number;
}

async function measure(members: number): Promise<Sample> {
  const startedMs = performance.now();
  const started = await startMembers({ members }, { name: 'bench' });
  const upMs = performance.now() - startedMs;
  const firstStart = started.events.find(
    (e) => e.type === 'member.state' && e.state === 'starting',
  );
  const leader = started.events.find((e) => e.type === 'leader' && e.leader !== null);
  if (!firstStart || !leader) throw new Error('the journal has no start or no leader');
  const removingMs = performance.now();
  await started[Symbol.asyncDispose]();
  return { leaderMs: leader.t - firstStart.t, upMs, removedMs: performance.now() - removingMs };
}
