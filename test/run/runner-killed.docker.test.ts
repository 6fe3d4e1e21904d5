import { statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { listRuns } from '../../src/cluster/started/list-runs.ts';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { docker, faultRules, onEngine } from '../fixtures/docker/docker.ts';
import { drill, startRun, type Run } from '../fixtures/drill.ts';
import { until, untilSlowly } from '../fixtures/until.ts';

/** 10 s, and as long again for a busy machine. */
const healsWithinMs = 20_000;

describe('`kill -9` of the runner during a fault', () => {
  let run: Run;
  const sidecars = (): string[] =>
    ['m1', 'm2', 'm3'].map((name) => `drill-${run.name}-${name}-net`);

  beforeAll(async () => {
    run = await startRun(['partition', '--set', 'hold=60s']);
    await run.event('fault.proved', 60_000);
    // On a busy machine the load may have written little so far.
    await until('64 KiB of history', 60_000, () => {
      return statSync(join(run.folder, 'history.bin')).size > 65_536 || undefined;
    });
  });
  afterAll(async () => {
    await drill(['clean', run.name]);
    await run[Symbol.asyncDispose]();
  });

  test('the fault is reverted when its lease expires', async () => {
    const held = await Promise.all(sidecars().map(faultRules));
    expect(held.every((rules) => rules.length > 0)).toBe(true);
    run.signal('SIGKILL');
    await run.ended;
    await untilSlowly(
      'a namespace of every member without rules of drill',
      healsWithinMs,
      async () => {
        const rules = await Promise.all(sidecars().map(faultRules));
        return rules.flat().length === 0 ? true : undefined;
      },
    );
  });

  test('the report says that drill was killed', async () => {
    const { exitCode, stdout } = await drill(['report', run.folder]);
    expect(exitCode).toBe(2);
    expect(run.json()).toMatchObject({ outcome: 'died', exitCode: null, run: run.name });
    // At most the last second of the history is lost: 64 KiB have several hundred writes.
    expect(run.json().operations.acknowledgedWrites).toBeGreaterThan(100);
    expect(stdout).toContain('DIED  drill was killed during the run, so nothing was checked.');
    const [killed] = /rill was killed[^<]*/.exec(run.read('report.html')) ?? [];
    expect(killed).toMatch(
      /rill was killed in “Cut off m\d from m\d and m\d \(peer traffic\)” after \S+\ss, so nothing was checked/,
    );
    expect(run.read('junit.xml')).toContain('<testsuite');
  });

  test('the next run mentions what is left', async () => {
    // The lease of the run may have been renewed up to a second after those of its fault.
    const engine = await connectEngine({ env: process.env });
    await until('the lease of the run to expire', healsWithinMs, async () =>
      (await listRuns(engine)).find((each) => each.run === run.name && each.state === 'dead'),
    );
    const { stderr } = await drill(['run', 'partition', '--etcd', 'deb:no-such-suite']);
    expect(stderr).toMatch(
      new RegExp(
        `^Crashed runs left containers: .*${run.name}.*Remove them with \`drill clean\`.$`,
        'm',
      ),
    );
  });

  // Without a name it would also remove the crashed runs of tests that run at the same time.
  test('`drill clean` lists what it removes, and finds nothing the next time', async () => {
    const there = await onEngine(run.name);
    expect(there).toHaveLength(7 + 3 + 1);
    const { exitCode, stdout } = await drill(['clean', run.name]);
    expect(exitCode).toBe(0);
    const [, said = ''] = stdout.split(`removed ${run.name}:\n`);
    const removed = said.split('\n').filter((line) => line.startsWith('  '));
    expect(
      removed
        .slice(0, there.length)
        .map((line) => line.trim())
        .toSorted(),
    ).toEqual(there);
    expect(await onEngine(run.name)).toEqual([]);
    const again = await drill(['clean', run.name]);
    expect(again.stderr).toContain(`There is no run \`${run.name}\``);
  });
});

test(
  'a second Ctrl-C kills the runner, and `drill clean` removes its cluster',
  { tags: ['long'] },
  async () => {
    await using run = await startRun(['partition', '--set', 'hold=60s']);
    await run.event('fault.proved', 60_000);
    // The revert waits for this container, so the run cannot end by itself.
    await docker(['pause', `drill-${run.name}-m1-net`]);
    run.signal('SIGINT');
    // The kernel merges two pending signals of the same kind.
    await run.complains(
      'SIGINT: reverting faults and removing the cluster (Ctrl-C again to kill)',
      30_000,
    );
    // Only a second press within a second kills. On a busy machine, one may come too late.
    while (run.running()) {
      run.signal('SIGINT');
      // Signals within 100 ms count as one, because a terminal and a parent process may both send it.
      await Promise.race([run.ended, pause(300)]);
    }
    const { exitCode, stderr } = await run.ended;
    expect(exitCode).toBe(130);
    expect(stderr).toContain('drill: killed; `drill clean` removes what is left');
    const { stdout } = await drill(['clean', run.name]);
    expect(stdout).toContain(`removed ${run.name}:`);
    expect(await onEngine(run.name)).toEqual([]);
  },
);
