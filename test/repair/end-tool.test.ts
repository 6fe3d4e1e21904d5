import { randomUUID } from 'node:crypto';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { Host } from '../../src/repair/hosts/host.ts';
import { endTool } from '../../src/repair/restore/end-tool.ts';
import { programShell } from '../../src/repair/shell.ts';

test('ends the tool of one attempt, and no other', async () => {
  const [own, other] = [1, 2].map(() => `restore-stage-only/attempt-${randomUUID()}`);
  const start = (attempt = '') =>
    execa('sh', ['-c', 'read -r line', `--data-dir=/our data/${attempt}/data`], { reject: false });
  const [ended, spared] = [start(own), start(other)];
  const host = { member: { runner: { kind: 'unit' } }, files: programShell('m1', ['sh']) } as Host;
  await endTool(host, own ?? '');
  spared.stdin.end('done\n');
  expect([(await ended).signal, (await spared).exitCode]).toEqual(['SIGTERM', 0]);
});
