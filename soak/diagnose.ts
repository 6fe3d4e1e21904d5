import { randomInt } from 'node:crypto';
import { join } from 'node:path';
import { type Diagnosis, speedRules } from '../src/diagnosis/diagnose.ts';
import { drill, startDrill } from '../test/fixtures/drill.ts';
import { type LoadedCluster, startLoadedCluster } from '../test/fixtures/docker/loaded-cluster.ts';
import { openResults } from './results.ts';

/**
 * `npm run soak:diagnose [count]`: `drill diagnose` names the cause and the member of a slow cluster, 10 times each for
 * every kind of fault on a random member, and 10 times finds nothing on a healthy one. Run it again to continue.
 */
const count = Number(process.argv[2] ?? 10);

const faults = {
  'slow-disk': 'disk-throttle',
  'starved-cpu': 'cpu-quota',
  'slow-network': 'delay',
  'heavy-requests': undefined,
  healthy: undefined,
} as const;
type Cause = keyof typeof faults;

interface Blind {
  readonly cause: Cause;
  readonly member: string;
  /** What was found about speed, the first cause first: `slow-disk m2`. */
  readonly found: readonly string[];
  /** What was read, for `--from`. */
  readonly state: string;
}

const { folder, results, add, stopped } = openResults<Blind>('soak-diagnose');
const isRight = ({ cause, member, found }: Blind): boolean =>
  cause === 'healthy' ? found.length === 0 : found[0] === `${cause} ${member}`;

async function diagnoseOnce(cluster: LoadedCluster, cause: Cause): Promise<Blind> {
  const member = cluster.names[randomInt(cluster.names.length)] ?? '';
  const fault = faults[cause];
  const state = join(folder, `${results.length + 1}-${cause}-${member}.json`);
  const target = ['--on', cluster.run, '--target', member, '--for', '5m'];
  await using injected = fault && startDrill(['fault', 'inject', fault, ...target]);
  await using _reads = cause === 'heavy-requests' ? cluster.readEverything(member) : undefined;
  if (injected) await cluster.until('the fault', () => injected.says('verified'));
  const words = ['diagnose', '--on', cluster.file, '--json', '--save', state];
  const { stdout, stderr } = await drill(words);
  if (injected?.running()) {
    injected.signal('SIGINT');
    await injected.ended;
  }
  if (stdout === '') return { cause, member, found: [stderr], state };
  const { findings } = JSON.parse(stdout) as Diagnosis;
  const found = findings.filter(({ rule }) => speedRules.includes(rule));
  return { cause, member, found: found.map(({ rule, member: on }) => `${rule} ${on}`), state };
}

const causes = Object.keys(faults) as Cause[];
const next = (): Cause | undefined =>
  causes
    .map((cause) => ({ cause, done: results.filter((each) => each.cause === cause).length }))
    .filter(({ done }) => done < count)
    .toSorted((a, b) => a.done - b.done)[0]?.cause;

if (next() !== undefined) {
  await using cluster = await startLoadedCluster();
  for (let cause = next(); cause !== undefined && !stopped(); cause = next()) {
    const blind = await diagnoseOnce(cluster, cause);
    if (stopped()) break; // Ctrl-C also ended the command
    add(blind);
    const { member, found } = blind;
    process.stderr.write(
      `${results.length}: ${cause} on ${member}: ${isRight(blind) ? 'right' : 'WRONG'} (${found.join(', ') || 'nothing'})\n`,
    );
  }
}
for (const cause of causes) {
  const own = results.filter((each) => each.cause === cause);
  process.stdout.write(`${cause}: ${own.filter(isRight).length} of ${own.length} right\n`);
}
process.exitCode = results.every(isRight) && next() === undefined ? 0 : 1;
