import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { locateLogs } from '../../src/cli/explain/locate-logs.ts';
import { fetchLogs } from '../../src/cluster/external/fetch-logs.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

/** A host with two stopped units, which listen only on loopback and whose certificates are gone. */
const programs = {
  ssh: '[ "$1" != -G ] || exit 0\nfor last; do :; done\nexec sh -c "$last"',
  sudo: 'shift; exec "$@"',
  pgrep: 'exit 1',
  journalctl: 'case $* in *--since*) echo "$*" | grep -o "[a-z-]*[.]service";; esac',
  systemctl: `case $* in
    list-unit-files*) printf 'etcd.service\\netcd-events.service\\n'; exit;;
    cat*etcd-events*) port=41902;;
    cat*) port=41901;;
    *) exit;;
  esac
  echo "ExecStart=/usr/bin/etcd --listen-client-urls https://127.0.0.1:$port --trusted-ca-file /gone/ca.pem"`,
};

test('`explain --on ssh:` needs neither the client port nor the certificates', async () => {
  using folder = temporaryFolder();
  for (const [name, script] of Object.entries(programs))
    writeFileSync(join(folder.path, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${folder.path}:${process.env['PATH']}`);
  onTestFinished(() => void vi.unstubAllEnvs());

  const on = 'ssh:a.invalid/etcd-events,b.invalid/41901';
  const { content } = await locateLogs(on, { on });
  const { files, failures } = await fetchLogs(content, 0, () => folder.path);
  expect(failures).toEqual([]);
  expect(files.map((path) => [basename(path), readFileSync(path, 'utf8')])).toEqual([
    ['a.invalid.log', 'etcd-events.service\n'],
    ['b.invalid.log', 'etcd.service\n'],
  ]);
});
