import { afterAll, beforeAll, expect, test } from 'vitest';
import { docker, faultRules, onEngine } from '../fixtures/docker/docker.ts';
import { type Started, drill, startDrill } from '../fixtures/drill.ts';
import { until } from '../fixtures/until.ts';

let run: string;
let printed: string;
beforeAll(async () => {
  const up = await drill(['up', '--disks', '--set', 'electionMs=1500']);
  expect(up.exitCode, up.stderr).toBe(0);
  printed = up.stdout;
  run = /down (\S+)/.exec(printed)?.[1] ?? '';
});
afterAll(async () => {
  await drill(['clean', run]);
  expect(await onEngine(run)).toEqual([]);
});

const sidecars = (): string[] => ['m1', 'm2', 'm3'].map((name) => `drill-${run}-${name}-net`);
const rules = async (): Promise<string[]> =>
  (await Promise.all(sidecars().map((name) => faultRules(name)))).flat();
const listedFaults = async () =>
  JSON.parse((await drill(['fault', 'list', '--on', run, '--json'])).stdout) as {
    fault: string;
    owner: string;
    title: string;
  }[];

async function injectPartition(): Promise<Started & { readonly fault: string }> {
  const words = ['fault', 'inject', 'partition', '--on', run, '--target', 'm1', '--for', '5m'];
  const started = startDrill(words);
  // It is listed and has rules earlier, but ends by itself if a test disturbs its verification.
  await until('a verified fault', 60_000, () => started.says('  verified:') || undefined);
  expect(await rules()).not.toEqual([]);
  const [held] = await listedFaults();
  return { ...started, fault: held?.fault ?? '' };
}

test('`drill up` starts a cluster with the given settings, and its commands connect and inject a fault', async () => {
  const lines = printed.split('\n').map((line) => line.slice('  Connect   '.length).split(' '));
  const [, inside = [], fault = []] = lines;
  const members = await docker(inside.slice(1));
  expect(members.match(/started, m\d/g)).toHaveLength(3);
  expect(await docker(['top', `drill-${run}-m1`])).toContain('--election-timeout=1500');
  expect(await drill([...fault.slice(1), '--for', '1s'])).toMatchObject({ exitCode: 0 });
});

test('a dry run prints the commands and changes nothing', async () => {
  const before = await onEngine(run);
  const words = ['fault', 'inject', 'partition', '--on', run, '--target', 'm1', '--dry-run'];
  const { exitCode, stdout } = await drill(words);
  expect(exitCode).toBe(0);
  expect(stdout).toContain('# Cut off m1 from m2 and m3 (peer traffic) (dry run)\n# inject\n');
  expect(stdout).toContain(`docker exec drill-${run}-m1-net sh -c 'iptables-restore`);
  expect(await rules()).toEqual([]);
  expect(await onEngine(run)).toEqual(before);
});

test('`drill fault heal` reverts a fault from another terminal, and the command that injected it reports that', async () => {
  await using held = await injectPartition();
  const healed = await drill(['fault', 'heal', held.fault, '--on', run]);
  expect(healed).toMatchObject({
    exitCode: 0,
    stdout: `reverted ${held.fault}: Cut off m1 from m2 and m3 (peer traffic)`,
  });
  expect(await rules()).toEqual([]);
  const { exitCode, stdout } = await held.ended;
  expect(stdout).toContain('  no effect: ');
  expect(stdout).toContain('  healthy: m1, m2 and m3');
  expect(exitCode).toBe(2);
});

test('a fault whose effect could not be seen does not pass', async () => {
  const noPings = ['OUTPUT', '--protocol', 'icmp', '--jump', 'DROP'];
  const iptables = (verb: string) =>
    docker(['exec', `drill-${run}-m1-net`, 'iptables', verb, ...noPings]);
  await iptables('--append');
  const words = ['fault', 'inject', 'delay', '--on', run, '--target', 'm1', '--for', '1s'];
  const { exitCode, stdout } = await drill(words);
  await iptables('--delete');
  expect(stdout).toMatch(/^ {2}no effect: m\d answered no ping of m1 before the fault either$/m);
  expect(exitCode).toBe(2);
});

test('`drill fault heal --all` reverts every fault and starts members that are down', async () => {
  await using held = await injectPartition();
  await docker(['kill', `drill-${run}-m3`]);
  await docker(['exec', `drill-${run}-m2-net`, 'pkill', '-STOP', '-x', 'etcd']);
  await docker(['pause', `drill-${run}-m2-net`]);
  const { exitCode, stdout } = await drill(['fault', 'heal', '--all', '--on', run]);
  expect(exitCode).toBe(0);
  expect(stdout.split('\n')).toEqual([
    `reverted ${held.fault}: Cut off m1 from m2 and m3 (peer traffic)`,
    'm2: resumed',
    'm3: started',
  ]);
  const injected = await held.ended;
  expect(injected.exitCode, injected.stdout + injected.stderr).toBe(2);
  expect(await drill(['fault', 'heal', '--all', '--on', run])).toMatchObject({
    stdout: `nothing to revert on ${run}`,
    stderr: expect.stringContaining('Not checked: faults that drill did not inject'),
  });
});

test.each([
  [
    ['inject', 'partitoin'],
    'There is no fault `partitoin`: did you mean `partition`? See `drill fault list`.',
  ],
  [
    ['inject', 'power-loss'],
    'power-loss is irreversible: afterwards the member must be rebuilt, or the cluster thrown away. To inject it, add `--irreversible power-loss`.',
  ],
  [['inject', 'partition', '--for', 'ever'], '`--for ever`: expected a number with `ms`'],
  [['inject', 'partition', '--target', 'm9'], 'There is no target `m9`. Use '],
  [['inject', 'partition', '--target', 'all'], 'A partition needs members on both sides'],
  [['heal'], 'Name one fault or `--all`. To list the faults: `drill fault list --on RUN`.'],
  [['heal', 'f99'], 'There is no fault `f99` on '],
])('rejects `drill fault %j`', async (words, message) => {
  const { exitCode, stderr } = await drill(['fault', ...words, '--on', run]);
  expect(exitCode).toBe(3);
  expect(stderr).toContain(message);
});

test('rejects an unknown run, and suggests the nearest name', async () => {
  const { exitCode, stderr } = await drill(['fault', 'inject', 'partition', '--on', `${run}x`]);
  expect(exitCode).toBe(3);
  expect(stderr).toBe(`drill: There is no run \`${run}x\`: did you mean \`${run}\`?`);
});

test('`drill down` removes the cluster, and its fault ends early with nothing to revert', async () => {
  await using held = await injectPartition();
  expect(await drill(['down', run])).toMatchObject({ exitCode: 0, stdout: `removed ${run}` });
  const { exitCode, stderr } = await held.ended;
  expect(stderr).toContain(`Run ${run} was removed. Nothing is left to revert.`);
  expect(exitCode).toBe(2);
  expect(await onEngine(run)).toEqual([]);
});
