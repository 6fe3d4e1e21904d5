import { expect, test } from 'vitest';
import { docker, onEngine } from '../fixtures/docker/docker.ts';
import { startDrill } from '../fixtures/drill.ts';
import { until } from '../fixtures/until.ts';

const runIn = (printed: string): string => /\bup-\d{8}-\d{6}-[0-9a-f]{4}/.exec(printed)?.[0] ?? '';

test('`drill up` leaves nothing behind if it is interrupted', async () => {
  // Without a leader for 50 s, the start cannot end before the interrupt.
  const flags = 'extraFlags=["--initial-election-tick-advance=false"]';
  await using up = startDrill(['up', '--set', 'electionMs=50000', '--set', flags]);
  await up.complains('start up-', 60_000);
  up.signal('SIGINT');
  const { exitCode, stdout, stderr } = await up.ended;
  expect({ exitCode, stdout }).toEqual({ exitCode: 130, stdout: '' });
  expect(await onEngine(runIn(stderr))).toEqual([]);
  // Those of other commands are gone within a second.
  const probes = ['--filter', 'label=io.etcd-drill.kind=probe', '--filter', 'status=exited'];
  await until('probes to be removed', 30_000, async () => {
    return (await docker(['ps', '--quiet', ...probes])) === '' || undefined;
  });
});
