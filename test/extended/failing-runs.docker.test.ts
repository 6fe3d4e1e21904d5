import { describe, expect, test } from 'vitest';
import { docker, faultRules, onEngine } from '../fixtures/docker/docker.ts';
import { lines } from '../fixtures/lines.ts';
import { startRun } from '../fixtures/drill.ts';
import { scenarioFile } from '../fixtures/scenario-file.ts';

describe.concurrent('a run that must not pass', () => {
  test('is inconclusive if the rules of its partition are removed', async () => {
    await using run = await startRun(['partition', '--set', 'hold=4s']);
    const { fault } = await run.event('fault.proved', 60_000);
    const leader = run.events().findLast((event) => event.type === 'leader')?.leader;
    const member = leader === 'm1' ? 'm2' : 'm1';
    const sidecar = `drill-${run.name}-${member}-net`;
    for (const rule of await faultRules(sidecar)) {
      if (!rule.startsWith('-A INPUT')) continue;
      await docker(['exec', sidecar, 'iptables', '-D', ...words(rule)]);
    }
    const { exitCode, stdout } = await run.ended;
    expect(exitCode).toBe(2);
    const reason = `the firewall rules of ${fault} are missing on ${member}`;
    expect((await run.event('fault.unproved', 0)).reason).toBe(reason);
    const { outcome, verdicts } = run.json();
    expect(outcome).toBe('inconclusive');
    const exercised = verdicts.find(({ assertion }) => assertion === 'exercised');
    expect(exercised).toMatchObject({ status: 'inconclusive' });
    expect(exercised?.summary).toContain(reason);
    expect(stdout).toContain(reason);
    expect(await onEngine(run.name)).toEqual([]);
  });

  test('fails if a majority is killed and no leader is elected in time', async () => {
    await using file = await scenarioFile('kill-majority');
    await using run = await startRun([file.path]);
    const { exitCode, stdout } = await run.ended;
    expect(exitCode).toBe(1);
    const reason = 'Timed out after 5 s waiting for a leader';
    expect(run.json()).toMatchObject({ outcome: 'violated', reasons: [reason] });
    expect(stdout).toContain(reason);
    const killed = run.events().filter((event) => event.type === 'member.state' && event.state === 'killed'); // oxfmt-ignore
    expect(killed).toHaveLength(2);
    expect(await onEngine(run.name)).toEqual([]);
  });

  test('is inconclusive without a fault if the cluster acknowledges no write', async () => {
    await using file = await scenarioFile('no-space');
    await using run = await startRun([file.path]);
    const { exitCode } = await run.ended;
    expect(exitCode).toBe(2);
    expect(run.json()).toMatchObject({
      outcome: 'inconclusive',
      faults: [],
      reasons: [
        'The cluster did not become steady (no write was acknowledged for 1 s), so no fault was injected. ' +
          'The machine may be overloaded: run `drill doctor`.',
      ],
    });
    expect(await onEngine(run.name)).toEqual([]);
  });

  test('is inconclusive if too few writes are acknowledged during the fault', async () => {
    await using file = await scenarioFile('little-load');
    await using run = await startRun([file.path]);
    const { exitCode } = await run.ended;
    const { outcome, verdicts } = run.json();
    expect(exitCode, JSON.stringify(verdicts)).toBe(2);
    expect(outcome).toBe('inconclusive');
    const exercised = verdicts.find(({ assertion }) => assertion === 'exercised');
    expect(exercised?.status).toBe('inconclusive');
    expect(exercised?.summary).toMatch(
      /^Only \d+ writes acknowledged during ".+" \(500 required\)/,
    );
    expect(await onEngine(run.name)).toEqual([]);
  });

  test('ends with an error if the scenario throws, but reverts its fault and writes a report', async () => {
    await using file = await scenarioFile('throws');
    await using run = await startRun([file.path]);
    const { exitCode, stdout } = await run.ended;
    expect(exitCode).toBe(3);
    const reason = `${file.path}:10: Cannot read properties of undefined (reading 'name')`;
    expect(run.json()).toMatchObject({
      drill: 'throws',
      outcome: 'error',
      reasons: [reason],
      faults: [{ state: 'healed' }],
    });
    expect(stdout).toContain(reason);
    expect(run.read('report.html')).toContain('Cannot read properties of undefined');
    expect(run.read('junit.xml')).toContain(`throws.ts:10: Cannot read properties of undefined`);
    expect(await onEngine(run.name)).toEqual([]);
  });

  const call = 'await using _ = await cluster.inject(…)';
  test.each([
    [
      'a `using`',
      `const killed = await cluster.inject(kill([follower]));
  await load.run('1s');`,
      `:4: “Kill m1” was still active when the scenario ended. To revert it, write \`${call}\`.`,
    ],
    [
      'an `await` for a fault',
      'await using killed = cluster.inject(kill([follower]));',
      `:4: “Kill m1” was still active when the scenario ended. To revert it, write \`${call}\`.`,
    ],
    [
      'an `await` for a step',
      `step('Kill one', async () => {
    await using _ = await cluster.inject(kill([follower]));
    await load.run('5s');
  });
  await load.run('3s');`,
      ':5: “Kill m1” was still active when the scenario ended. An `await` is missing in FILE:4.',
    ],
    [
      'an `await` for the load',
      "load.run('5s');",
      ':4: the scenario did not wait for this: put `await` in front of it.',
    ],
    [
      'a `catch` in a timer',
      `setTimeout(() => { throw new Error('too late'); }, 100);
  await load.run('5s');`,
      ':4: too late',
    ],
  ])('names the line of a scenario that lacks %s', async (_, body, reason) => {
    const text = `import { durable, kill, scenario } from 'etcd-drill';
export default scenario({ summary: 's', assertions: [durable()] }, async ({ cluster, load, step }) => {
  const [follower] = cluster.except(await cluster.leader());
  ${body}
});`;
    await using file = await scenarioFile('forgets', text);
    await using run = await startRun([file.path]);
    expect((await run.ended).exitCode).toBe(3);
    const { outcome, reasons, verdicts } = run.json();
    expect({ outcome, verdicts }).toEqual({ outcome: 'error', verdicts: [] });
    const said = reasons
      .join()
      .replaceAll(file.path, 'FILE')
      .replace(/Kill m\d/, 'Kill m1');
    expect(said).toBe(`FILE${reason}`);
    expect(await onEngine(run.name)).toEqual([]);
  });
});

/** The arguments of a rule as `iptables-save` prints it, without its `-A`. */
const words = (rule: string): string[] =>
  lines(rule.replaceAll('"', '').replaceAll(/ +/g, '\n')).slice(1);
