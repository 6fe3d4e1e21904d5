import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runPrometheus } from '../../src/alerts/run-prometheus.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

/** Stands in for Prometheus: at its first start, another process has the port. */
const program = `#!/usr/bin/env node
const { existsSync, writeFileSync } = require('node:fs');
const started = __filename + '.started';
const [, port] = /web.listen-address=127.0.0.1:(\\d+)/.exec(process.argv.join(' '));
if (existsSync(started)) {
  require('node:http').createServer((_, response) => response.end()).listen(port, '127.0.0.1');
} else {
  writeFileSync(started, '');
  console.error('level=error err="listen tcp 127.0.0.1:' + port + ': bind: address already in use"');
  process.exitCode = 1;
}
`;

test('chooses another port if somebody else takes the first one', async () => {
  using folder = temporaryFolder();
  const path = join(folder.path, 'prometheus.cjs');
  writeFileSync(path, program, { mode: 0o755 });
  const data = join(folder.path, 'data');
  const { signal } = new AbortController();
  await using prometheus = await runPrometheus(path, data, {}, [], signal);
  expect((await fetch(`${prometheus.url}/-/ready`)).ok).toBe(true);
});
