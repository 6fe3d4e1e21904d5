import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { connectEngine } from '../../../src/docker/connect-engine.ts';
import { ensureToolbox } from '../../../src/docker/images/ensure-toolbox.ts';
import { runOnce } from '../../../src/docker/run-once.ts';
import { printSteps } from '../../../src/docker/setup/print-steps.ts';
import { parsePings } from '../../../src/faults/network/ping.ts';

const program = readFileSync(
  new URL('../../../src/faults/network/ping.pl', import.meta.url),
  'utf8',
);

/** Two pings at once, with the kernel's default, which most hosts keep and Docker changes. */
async function pingWithout(CapDrop: string[]): Promise<string> {
  const engine = await connectEngine({ env: process.env });
  const { output } = await runOnce(engine, {
    image: await ensureToolbox({ engine, announce: printSteps(process.stderr) }),
    command: [
      'sh',
      '-c',
      'for i in 1 2; do perl -e "$0" 20 5 57 2000 127.0.0.1 & done; wait',
      program,
    ],
    hostConfig: { Sysctls: { 'net.ipv4.ping_group_range': '1 0' }, CapDrop },
  });
  return output;
}

test('without ping sockets, root pings all the same, and counts only its own answers', async () => {
  const lines = (await pingWithout([])).trim().split('\n');
  const whole = { sent: 20, answered: 20, duplicates: 0 };
  expect(lines.map((line) => parsePings(line)[1])).toMatchObject([whole, whole]);
});

test('without raw sockets as well, the error names the setting', async () => {
  expect(await pingWithout(['NET_RAW'])).toContain('sysctl net.ipv4.ping_group_range');
});
