import { describe, expect, test } from 'vitest';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { onEngine } from '../fixtures/docker/docker.ts';
import { startRun, withoutOthers } from '../fixtures/drill.ts';

type Moment = readonly [when: string, signal: NodeJS.Signals, type: JournalEvent['type']];
const moments: readonly Moment[] = [['while the fault is injected', 'SIGINT', 'fault.injecting']];
const moreMoments: readonly Moment[] = [
  ['while the cluster starts', 'SIGINT', 'run.started'],
  ['while its members start', 'SIGTERM', 'member.state'],
  ['in the steady state', 'SIGINT', 'load.started'],
  ['during the fault', 'SIGTERM', 'fault.proved'],
];

describe('an interrupted run', () => {
  const title = '%s, by %s: reverts faults, removes everything and writes a report';
  test.for(moments)(title, interrupt);
  test.for(moreMoments)(title, { tags: ['long'] }, interrupt);
});

async function interrupt([, signal, type]: Moment): Promise<void> {
  await using run = await startRun(['partition', '--set', 'hold=60s']);
  await run.event(type, 60_000);
  run.signal(signal);
  const { exitCode, stderr } = await run.ended;
  expect(exitCode).toBe(130);
  expect(withoutOthers(stderr).trim()).toBe(
    `drill: ${signal}: reverting faults and removing the cluster (Ctrl-C again to kill)`,
  );
  expect(await onEngine(run.name)).toEqual([]);
  const events = run.events();
  expect(events.at(-1)).toMatchObject({
    type: 'run.ended',
    outcome: 'interrupted',
    exitCode: 130,
  });
  expect(run.json().outcome).toBe('interrupted');
  expect(run.read('report.html')).toContain('</html>');
  const types = events.map((event) => event.type);
  expect(types.includes('fault.healed')).toBe(types.includes('fault.injecting'));
  expect(types).not.toContain('fault.heal-failed');
}
