import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { docker, onEngine } from '../fixtures/docker/docker.ts';
import { newRun } from '../fixtures/docker/members.ts';
import { drill } from '../fixtures/drill.ts';

test('with a name, removes nothing of other runs, not even a disk without a file', async () => {
  const [run, other] = [newRun('named'), newRun('stray')];
  await docker(['volume', 'create', '--label', `io.etcd-drill.run=${run}`, run]);
  const image = join(tmpdir(), `drill-${other}-m1-data.img`);
  await execa('truncate', ['--size=1M', image]);
  const { stdout: device } = await execa('losetup', ['--find', '--show', image]);
  try {
    rmSync(image);
    const { exitCode, stdout } = await drill(['clean', run]);
    expect(exitCode).toBe(0);
    expect(stdout).toContain(`removed ${run}:\n  volume ${run}`);
    expect(await onEngine(run)).toEqual([]);
    expect(await onEngine(other)).toEqual([`loop device ${device}`]);
  } finally {
    await execa('losetup', ['--detach', device], { reject: false }); // fails if it is gone
  }
});
