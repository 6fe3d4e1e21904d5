import { execa } from 'execa';
import type { Member } from '../src/cluster/member.ts';
import type { HealableFault } from '../src/cluster/fault.ts';
import { partition } from '../src/faults/network/partition.ts';
import { reset } from '../src/faults/network/reset.ts';
import { startMembers } from '../test/fixtures/docker/members.ts';
import { median } from './lib/figures.ts';
import { table } from './lib/table.ts';

/**
 * `npm run bench:injection [trials]`: the time to inject a network fault, without and with its
 * verification, compared with one `docker exec … iptables` per rule. Medians on a cluster of three.
 */
const targetMs = 50;
const trials = Number(process.argv[2] ?? 25);
const execTrials = Math.min(trials, 5);

await using started = await startMembers({}, { name: 'bench' });
const [m1, m2, m3] = started.cluster.members as [Member, Member, Member];

const faults: readonly (readonly [string, HealableFault])[] = [
  ['partition, both ways', partition([m1], [m2, m3])],
  ['partition, inbound', partition([m1], [m2, m3], { direction: 'inbound' })],
  ['partition, clients', partition([m1], [m2, m3], { scope: 'client' })],
  ['reset', reset([m1], [m2, m3])],
];
const rows = [['', 'inject', 'target', 'inject + verify', 'docker exec', 'ratio']];
const dockerExecMs = await byDockerExec();
for (const [name, fault] of faults) {
  const samples: Sample[] = [];
  for (let trial = 0; trial < trials; trial++) samples.push(await measure(fault, `b${trial}`));
  const injectMs = median(samples.map((sample) => sample.injectMs));
  if (injectMs > targetMs) process.exitCode = 1;
  const compared = fault === faults[0]?.[1];
  rows.push([
    name,
    `${injectMs.toFixed(1)} ms`,
    `${targetMs} ms`,
    `${median(samples.map((sample) => sample.verifiedMs)).toFixed(0)} ms`,
    compared ? `${dockerExecMs.toFixed(0)} ms` : '',
    compared ? (dockerExecMs / injectMs).toFixed(1) : '',
  ]);
}
process.stdout.write(`${table(rows)}\n`);
if (process.exitCode) process.stdout.write(`MISSED: a median is above ${targetMs} ms\n`);

interface Sample {
  readonly injectMs: number;
  readonly verifiedMs: number;
}

async function measure(fault: HealableFault, id: string): Promise<Sample> {
  const prepared = await fault.prepare(id);
  try {
    const startedMs = performance.now();
    await prepared.inject();
    const injectMs = performance.now() - startedMs;
    await prepared.verify();
    return { injectMs, verifiedMs: performance.now() - startedMs };
  } finally {
    await prepared.heal();
    await prepared.verifyHealed();
  }
}

/** The same partition with one command per rule. */
async function byDockerExec(): Promise<number> {
  const rules = [
    [m1, m2],
    [m1, m3],
    [m2, m1],
    [m3, m1],
  ].flatMap(([at, from]) =>
    ['--dport', '--sport'].map((side) => ({
      container: at?.container ?? '',
      rule: ['INPUT', '-s', from?.address ?? '', '-p', 'tcp', side, '2380', '-j', 'DROP'],
    })),
  );
  const every = async (action: '-I' | '-D'): Promise<void> => {
    for (const { container, rule } of rules)
      await execa('docker', ['exec', container, 'iptables', '-w', '5', action, ...rule]);
  };
  const samples: number[] = [];
  for (let trial = 0; trial < execTrials; trial++) {
    const startedMs = performance.now();
    await every('-I');
    samples.push(performance.now() - startedMs);
    await every('-D');
  }
  return median(samples);
}
