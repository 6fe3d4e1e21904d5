import { fork } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const program = `
import { interruptSignal } from '${new URL('../../src/cli/interrupt.ts', import.meta.url).href}';
if (process.connected) await new Promise((resolve) => process.once('disconnect', resolve));
console.log(interruptSignal().aborted);
`;

test('a run whose parent was killed during its start is interrupted', async () => {
  using folder = temporaryFolder();
  const path = join(folder.path, 'run.mjs');
  writeFileSync(path, program);
  const child = fork(path, { silent: true, execArgv: [] });
  child.disconnect();
  expect(await text(child.stdout!)).toContain('true');
});
