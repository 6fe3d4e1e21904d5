import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { startPods } from '../fixtures/docker/pods.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

test('breaks nothing while followers cannot reach each other', { timeout: 240_000 }, async () => {
  using folder = temporaryFolder();
  await using pods = await startPods({}, { name: 'cut-followers' });
  const { cluster, run } = pods;
  const [file, plan] = [join(folder.path, 'staging.yaml'), join(folder.path, 'day.yaml')];
  await drill(['attach', '--label', `io.etcd-drill.run=${run}`, '--save', file]);
  const writes = [{ check: 'writes', maxGap: '30s' }];
  const day = {
    name: 'day',
    cluster: file,
    roles: { owner: 'a', coordinator: 'b', reporter: 'c' },
    backup: false,
    hypothesis: writes,
    stopConditions: writes,
    stages: [{ drill: 'kill' }],
  };
  writeFileSync(plan, JSON.stringify(day));
  expect(await drill(['gameday', 'check', plan])).toMatchObject({ exitCode: 0 });

  const followers = cluster.except(await cluster.leader());
  for (const [index, { session }] of followers.entries())
    await session.must(
      `iptables -A INPUT -s ${followers[1 - index]?.address} -p tcp -j REJECT --reject-with tcp-reset`,
    );
  const kill = ['run', 'kill', '--on', file, '--yes', '--without-backup', '--output', folder.path];
  for (const words of [['gameday', 'check', plan], kill]) {
    const { exitCode, stdout, stderr } = await drill(words);
    expect((stdout + stderr).replaceAll(/\s+/g, ' ')).toContain('cannot connect to each other');
    expect(exitCode).not.toBe(0);
  }
});
