import { expect, test } from 'vitest';
import { classified, type Startable, startRestored } from '../../src/rehearse/restore-cluster.ts';
import { SnapshotRefused } from '../../src/repair/hosts/started.ts';
import { openAdmin } from '../../src/etcd/admin.ts';
import { openClient } from '../../src/etcd/client.ts';
import { DrillError, exitCode } from '../../src/lib/errors.ts';

/** A member whose etcd exits right after the start. */
const endsWith = (code: number, outOfMemory: boolean): Startable => ({
  name: 'm1',
  image: { reference: 'sha256:1', version: '3.7.3', source: 'go:3.7.3' },
  state: 'exited',
  start: async () => undefined,
  ending: async () => ({ exitCode: code, outOfMemory }),
  logExcerpt: () => ['{"level":"info"}', 'panic: unmarshal should never fail', 'goroutine 1'],
  admin: openAdmin(openClient({ member: 'm1', address: '127.0.0.1:1' })),
});

test.each([
  [
    'a panic',
    [2, false],
    exitCode.violated,
    'm1 (etcd 3.7.3) exited: panic: unmarshal should never fail',
  ],
  [
    'a signal',
    [137, false],
    exitCode.inconclusive,
    'm1 (etcd 3.7.3) was killed. Free some memory and run again.',
  ],
  [
    'a lack of memory',
    [137, true],
    exitCode.inconclusive,
    'm1 (etcd 3.7.3) was killed because it ran out of memory. Free some memory and run again.',
  ],
] as const)(
  'reports a member that exits because of %s',
  async (_how, [code, outOfMemory], expected, message) => {
    const signal = AbortSignal.timeout(10_000);
    const started = startRestored([endsWith(code, outOfMemory)], (_, body) => body(), signal);
    const error: unknown = await started.catch((reason: unknown) => reason);
    expect(classified(error)).toMatchObject({ message, code: expected });
  },
);

test.each([
  [exitCode.violated, new SnapshotRefused('`etcdutl snapshot restore` refused it (exit code 1)')],
  [
    exitCode.inconclusive,
    new SnapshotRefused('`etcdutl snapshot restore`: no space left on device'),
  ],
  [exitCode.inconclusive, new SnapshotRefused('fatal error: runtime: out of memory')],
  [exitCode.inconclusive, new DrillError('Could not start m1: the engine has no free port')],
  [
    exitCode.inconclusive,
    new DrillError('Timed out after 5m waiting for a leader', exitCode.violated),
  ],
  [exitCode.inconclusive, new TypeError('a bug')],
])('returns exit code %i after %o', (code, error) => {
  expect(classified(error)).toMatchObject({ code, message: error.message });
});
