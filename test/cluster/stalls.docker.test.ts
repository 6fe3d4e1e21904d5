import { setTimeout as pause } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { startHelper } from '../../src/cluster/started/helper.ts';
import { removeRun } from '../../src/cluster/started/remove-run.ts';
import { openSession } from '../../src/cluster/session.ts';
import { stallsFile, watchStalls } from '../../src/cluster/stalls.ts';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { ensureToolbox } from '../../src/docker/images/ensure-toolbox.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { newRun, silently, startMembers } from '../fixtures/docker/members.ts';
import { until } from '../fixtures/until.ts';

const engine = await connectEngine({ env: process.env });
const toolbox = await ensureToolbox({ engine, announce: silently });

test('records stalls of the Docker host and of drill itself', async () => {
  const run = newRun('stalls');
  try {
    const container = await startHelper(engine, { run, drill: 'stalls' }, toolbox, 'lease');
    await using helper = await openSession(container, 'the helper');
    const events: JournalEvent[] = [];
    let resumedMs = 0;
    const nowMs = () => performance.now();
    {
      const recorders = () => [{ session: helper }];
      await using _ = watchStalls({ recorders, nowMs, write: (event) => events.push(event) });
      await pause(200);
      const fromMs = nowMs();
      while (nowMs() < fromMs + 700); // blocks this process
      await pause(200);
      const beforeS = parseFloat(await helper.must('cat /proc/uptime'));
      await container.pause();
      await pause(1500);
      resumedMs = nowMs();
      await container.unpause();
      await until('the stall in the helper', 30_000, async () => {
        const found = await helper.must(`awk '$1 > ${beforeS} && $2 > 1.3' ${stallsFile}`);
        return found !== '' || undefined;
      });
    }
    const stalls = (where: string, leastMs: number) =>
      events
        .filter((event) => event.type === 'stall')
        .filter((stall) => stall.where === where && stall.lastedMs > leastMs);
    expect(stalls('drill', 550)).not.toEqual([]);
    // The kernel counts its uptime in hundredths of a second.
    const times = stalls('Docker host', 1300).map(({ t }) => t);
    expect(times.filter((t) => t > resumedMs - 20 && t <= nowMs())).not.toEqual([]);
    expect(events.filter((event) => event.type === 'warning')).toEqual([]);
  } finally {
    await removeRun(engine, run);
  }
});

test('records that threads of etcd waited for a processor', async () => {
  const started = await startMembers({ members: 1 }, { name: 'starved' });
  const [member] = started.cluster.members;
  // On the same processor, the kernel runs an idle thread next to a busy one about once a second.
  const burn = `-e '1 while time < $^T + 5'`;
  await member?.session.must(`ln -s "$(command -v perl)" /tmp/etcd
taskset -c 0 perl ${burn} & taskset -c 0 chrt --idle 0 /tmp/etcd ${burn} & wait`);
  await started[Symbol.asyncDispose]();
  const stalls = started.events.filter((event) => event.type === 'stall' && event.member === 'm1');
  expect(stalls.filter((event) => 'lastedMs' in event && event.lastedMs > 400)).not.toEqual([]);
  expect(started.events.filter((event) => event.type === 'warning')).toEqual([]);
});
