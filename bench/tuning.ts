import { mkdirSync } from 'node:fs';
import { execa } from 'execa';

/**
 * `npm run bench:tuning`: repeats the tuning advice of `docs/measurements.md`, about 4 min a row. The next start continues.
 */
const rows = [
  '--candidate-set puts=100',
  '--candidate-cluster backendBatchIntervalMs=1000',
  '--candidate-cluster snapshotCount=100000',
  '--candidate-cluster grpcGateway=false',
  '--candidate-cluster members=1',
  '--candidate-cluster members=5',
  '--set reads=80 --set required=1 --candidate-set serializable=true',
];

for (const row of rows) {
  const folder = `reports/tuning/${row.replaceAll(/\W+/g, '-')}`;
  mkdirSync(folder, { recursive: true });
  const words = ['compare', 'throughput', ...row.split(' '), '--runs', '8'];
  process.stdout.write(`\n$ drill ${words.join(' ')}\n`);
  // A figure that got worse ends with 1, and one without a verdict with 2.
  const { exitCode } = await execa('./drill', [...words, '--resume', folder], {
    reject: false,
    stdio: 'inherit',
  });
  if (exitCode === undefined || exitCode > 2) throw new Error(`It ended with ${exitCode}`);
}
