import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { messageOf } from '../../../src/lib/errors.ts';
import { smallestDiskBytes } from '../../../src/cluster/spec.ts';
import type { Member } from '../../../src/cluster/member.ts';
import type { Session } from '../../../src/cluster/session.ts';
import { diskErrors } from '../../../src/faults/disk/disk-errors.ts';
import { diskFull } from '../../../src/faults/disk/disk-full.ts';
import { diskLatency } from '../../../src/faults/disk/disk-latency.ts';
import { diskNoisy } from '../../../src/faults/disk/disk-noisy.ts';
import { diskReadOnly } from '../../../src/faults/disk/disk-read-only.ts';
import { diskStall } from '../../../src/faults/disk/disk-stall.ts';
import { diskThrottle } from '../../../src/faults/disk/disk-throttle.ts';
import { FaultNotVerified, type HealableFault } from '../../../src/cluster/fault.ts';
import { lines } from '../../fixtures/lines.ts';
import { type TestMembers, startMembers } from '../../fixtures/docker/members.ts';
import { withStorageVersion } from '../../fixtures/docker/storage-version.ts';
import { until } from '../../fixtures/until.ts';

let started: TestMembers;
let m1: Member;
beforeAll(async () => {
  const disks = { data: smallestDiskBytes, wal: smallestDiskBytes };
  started = await startMembers({ members: 1, disks }, { name: 'disk-faults' });
  m1 = started.cluster.member('m1');
  // Until then it writes by itself, and would exit if its disk was full.
  await withStorageVersion(m1.client);
});
afterAll(() => started?.[Symbol.asyncDispose]());

let puts = 0;
const put = async (): Promise<string> => {
  const request = { kind: 'put', key: 'k', value: `${++puts}` } as const;
  return (await m1.client.perform(request, { deadlineMs: 5000 })).status;
};

/** Mounts, writers and cgroup limits, read without the code under test. */
const observedState = async (): Promise<string> => {
  const { containerId } = await m1.process();
  return m1.disk!.session.must(
    `grep ' /tmp/' /proc/mounts
cat /proc/[0-9]*/cmdline | tr '\\0' '\\n' | grep -c 'sys[s]eek'
cat $(find /cg -maxdepth 6 -path '*${containerId}*' \\( -name 'blkio.throttle.*_device' -o -name io.max \\))
ls -A /tmp; true`,
  );
};

let id = 0;

/** Injects, verifies and reverts a fault, and checks that everything is as before. */
async function injectAndCompare(
  fault: HealableFault,
  whileOn: () => Promise<void>,
): Promise<{ proof: string[]; gone: string[] }> {
  const before = await observedState();
  const prepared = await fault.prepare(`t${++id}`);
  let proof: string[];
  await prepared.inject();
  try {
    proof = await prepared.verify();
    await whileOn();
    await prepared.verifyActive();
    await prepared.verifyActive('last');
  } finally {
    await prepared.heal();
  }
  await prepared.heal();
  const gone = await prepared.verifyHealed();
  expect(await observedState()).toBe(before);
  return { proof, gone };
}

/** Runs the undo as an expired lease would. Afterwards the fault must not be active. */
async function expectInactiveAfterUndo(fault: HealableFault): Promise<void> {
  const before = await observedState();
  const prepared = await fault.prepare(`t${++id}`);
  await expect(prepared.verify()).rejects.toThrow(FaultNotVerified);
  await prepared.inject();
  await prepared.verify();
  const [script = ''] = prepared.undoScripts.values();
  for (let twice = 0; twice < 2; twice += 1) await m1.disk!.session.must(script);
  await expect(prepared.verifyActive()).rejects.toThrow(FaultNotVerified);
  await prepared.verifyHealed();
  expect(await observedState()).toBe(before);
}

const bare = { name: 'm7', address: '10.0.0.7' } as Member;

test.each([
  ['disk-full', () => diskFull(bare)],
  ['disk-read-only', () => diskReadOnly(bare)],
  ['disk-throttle', () => diskThrottle(bare, { iops: 5 })],
  ['disk-latency', () => diskLatency(bare)],
  ['disk-errors', () => diskErrors(bare)],
  ['disk-noisy', () => diskNoisy(bare)],
])('%s is rejected if the member has no separate disk', (_, make) => {
  expect(make).toThrow(
    'm7 has no separate data disk. Add `disks: { data: 400 * 1024 * 1024 }` to the cluster of the drill, or `--disks` to `drill up`.',
  );
});

describe('disk-full', () => {
  test('fills the WAL disk up to the given free space, which etcd does not notice, and frees it again', async () => {
    const { proof, gone } = await injectAndCompare(
      diskFull(m1, { disk: 'wal', free: 5_000_000 }),
      async () => expect(await put()).toBe('ok'),
    );
    const [, free] = /^(\d+) bytes are free on the wal disk of m1$/.exec(proof.join()) ?? [];
    expect(Number(free)).toBeGreaterThan(4_900_000);
    expect(Number(free)).toBeLessThan(5_100_000);
    expect(gone.join()).toMatch(/^\d{8,} bytes are free on the wal disk of m1 again$/);
  });

  test('is not active if the space was freed by its undo', () =>
    expectInactiveAfterUndo(diskFull(m1)));

  test('keeps the remaining space free during the checks', async () => {
    const prepared = await diskFull(m1, { disk: 'wal', free: 30_000_000 }).prepare(`t${++id}`);
    await prepared.inject();
    try {
      const least = m1.session.must(
        `wal=/proc/$(pgrep -x etcd)/root/wal; least=30000000; end=$(($(date +%s) + 3)); while [ $(date +%s) -lt $end ]; do free=$(($(stat -f -c '%a * %S' $wal))); [ $free -ge $least ] || least=$free; done; echo $least`,
      );
      for (let look = 0; look < 5; look += 1) await prepared.verifyActive();
      expect(Number(await least)).toBeGreaterThan(29_000_000);
    } finally {
      await prepared.heal();
    }
  });

  test('does not count as reverted while it is active', async () => {
    const prepared = await diskFull(m1, { disk: 'wal' }).prepare(`t${++id}`);
    await prepared.inject();
    await expect(prepared.verifyHealed()).rejects.toThrow(
      'the wal disk of m1 is still full: the file that fills it still exists',
    );
    await prepared.heal();
  });
});

describe('disk-throttle', () => {
  test('slows down writes of etcd to the limit, until it is reverted', async () => {
    const { proof, gone } = await injectAndCompare(
      diskThrottle(m1, { disk: 'wal', iops: 5 }),
      async () => {
        const startedMs = performance.now();
        for (let n = 0; n < 5; n += 1) expect(await put()).toBe('ok');
        // Only a lower bound, because a busy machine may be slower.
        expect(performance.now() - startedMs).toBeGreaterThan(600);
      },
    );
    expect(proof.join()).toMatch(/^5 writes to the wal disk of m1 took \d+ ms \(before: \d+ ms\)$/);
    expect(gone).toEqual(['etcd has no limits on the wal disk of m1']);
  });

  test('limits bytes per second', async () => {
    await injectAndCompare(diskThrottle(m1, { bytes: 40_000, iops: 0 }), async () => undefined);
  });

  // At 200 bytes/s, a single write outlasts the time limit.
  test.each([2000, 200])('does not take %d bytes/s for a disk that hangs', async (bytes) => {
    const { proof } = await injectAndCompare(
      diskThrottle(m1, { bytes, iops: 0 }),
      async () => undefined,
    );
    expect(proof.join()).toMatch(/^4 writes to the data disk of m1 took at least \d+ ms/);
  });

  test('is not active if its limits were removed by its undo', () =>
    expectInactiveAfterUndo(diskThrottle(m1, { iops: 5 })));

  /** Like `m1`, but with `told` replaced by `done` in the scripts of its helper. */
  const withReplacedScript = (told: string, done: string): Member => {
    const { session } = m1.disk!;
    const must: Session['must'] = (script, deadlineMs) => {
      return session.must(script.replace(told, done), deadlineMs);
    };
    const disk = { ...m1.disk!, session: { ...session, must } };
    return { ...m1, disk };
  };

  test('rejects a throttle that does not slow down writes', async () => {
    const outsider = withReplacedScript('echo 0 >"$0/cgroup.procs" && ', ''); // writes from its own cgroup
    const prepared = await diskThrottle(outsider, { iops: 5 }).prepare(`t${++id}`);
    await prepared.inject();
    try {
      await expect(prepared.verify()).rejects.toThrow(
        /^5 writes to the data disk of m1 took only \d+ ms, but the limit is 5 requests\/s$/,
      );
    } finally {
      await prepared.heal();
    }
    await prepared.verifyHealed();
  });

  test('rejects a throttle if the test writes were not timed', async () => {
    const silent = withReplacedScript('conv=notrunc 2>&1', 'conv=notrunc 2>/dev/null');
    await expect(diskThrottle(silent, { iops: 5 }).prepare(`t${++id}`)).rejects.toThrow(
      'cannot read the duration of test writes: ""',
    );
  });

  test('rejects a limit that the disk cannot reach anyway', async () => {
    const fault = diskThrottle(m1, { bytes: 1e9, iops: 0 }); // 4 µs per write of 4 kB
    await expect(fault.prepare(`t${++id}`)).rejects.toThrow(
      /^The data disk of m1 is too slow to throttle it to 1000000000 bytes\/s: 2000 writes take \d+ ms without a limit\. Use a lower limit\.$/,
    );
  });

  test('rejects a second throttle, and one without limits', async () => {
    expect(() => diskThrottle(m1, { iops: 0 })).toThrow(
      'disk-throttle needs a limit: set `bytes`, `iops`, or both.',
    );
    const first = await diskThrottle(m1, { iops: 20 }).prepare(`t${++id}`);
    await first.inject();
    await expect(diskThrottle(m1, { iops: 5 }).prepare(`t${++id}`)).rejects.toThrow(
      /^The data disk of m1 is already throttled \(`/,
    );
    await first.heal();
  });
});

describe('disk-noisy', () => {
  test('writes to the disk until it is reverted', async () => {
    const { proof, gone } = await injectAndCompare(diskNoisy(m1, { disk: 'wal' }), async () => {
      expect(await observedState()).toMatch(/ \/tmp\/t\d+[.]noisy ext4 [^]*^[1-9]/m);
      expect(await put()).toBe('ok');
    });
    expect(proof.join()).toMatch(/^2 writers synced 256 kB to the wal disk of m1 [1-9]\d* times$/);
    expect(gone).toEqual(['the writers on the wal disk of m1 have ended']);
  });

  test('runs the writers in the cgroup of etcd with `limited`', async () => {
    const { containerId } = await m1.process();
    const inCgroup = async (): Promise<number> =>
      lines(await m1.disk!.session.must(`cat $(find /cg -path '*${containerId}*' -name cgroup.procs | grep -E 'blkio|/cg/[^/]*[.]slice')`)).length; // oxfmt-ignore
    const alone = await inCgroup();
    // The fault is verified once any writer has synced, which may be before the last one joins.
    await injectAndCompare(diskNoisy(m1, { writers: 3, limited: true }), async () =>
      expect.poll(inCgroup, { timeout: 30_000 }).toBe(alone + 3),
    );
    await expect.poll(inCgroup, { timeout: 30_000 }).toBe(alone);
  });

  test('is not active if its writers were killed by its undo', () =>
    expectInactiveAfterUndo(diskNoisy(m1)));
});

test('faults on the same disk can be combined and reverted in any order', async () => {
  const before = await observedState();
  const slow = await diskThrottle(m1, { disk: 'wal', iops: 50 }).prepare(`t${++id}`);
  const full = await diskFull(m1, { disk: 'wal' }).prepare(`t${++id}`);
  await slow.inject();
  await full.inject();
  await slow.heal();
  await slow.verifyHealed();
  await full.verifyActive();
  await full.heal();
  await full.verifyHealed();
  expect(await observedState()).toBe(before);
});

test('rejects faults on the same disk that conflict with each other', async () => {
  const tryPrepare = async (fault: HealableFault): Promise<string> =>
    fault.prepare(`t${++id}`).then(() => 'prepared', messageOf);
  {
    await using _ = await started.cluster.inject(diskFull(m1, { disk: 'wal', free: 5_000_000 }));
    const refused =
      'The wal disk of m1 already has a fault that conflicts with this one, "Fill the wal disk of m1, except for 5000000 bytes": heal it first.';
    expect(await tryPrepare(diskStall(m1, { disk: 'wal' }))).toBe(refused);
    expect(await tryPrepare(diskReadOnly(m1, { disk: 'wal' }))).toBe(refused);
    expect(await tryPrepare(diskNoisy(m1, { disk: 'wal' }))).toBe('prepared');
    expect(await tryPrepare(diskStall(m1))).toBe('prepared');
  }
  {
    await using _ = await started.cluster.inject(diskStall(m1, { disk: 'wal' }));
    for (const fault of [diskFull, diskNoisy, diskStall, diskReadOnly])
      expect(await tryPrepare(fault(m1, { disk: 'wal' }))).toMatch(/ conflicts with this one, "Stall the wal disk of m1": /); // oxfmt-ignore
  }
  expect(await tryPrepare(diskStall(m1, { disk: 'wal' }))).toBe('prepared');
});

test('rejects a fault that needs device-mapper if the disk has no such layer', async () => {
  await expect(diskLatency(m1).prepare('t0')).rejects.toThrow(
    "The data disk of m1 has no device-mapper layer: add `mapper: true` to the cluster's `disks`. `drill doctor` shows whether the Docker host supports it.",
  );
  await expect(diskErrors(m1).prepare('t0')).rejects.toThrow(
    'The data disk of m1 has no device-mapper layer',
  );
});

// Last, because etcd exits.
test('disk-read-only makes etcd exit, stays active meanwhile, and is repaired by the revert', async () => {
  const { proof, gone } = await injectAndCompare(diskReadOnly(m1), async () => {
    await put();
    await until('the end of etcd', 30_000, () => m1.state === 'exited' || undefined);
  });
  expect(proof).toEqual(['a test write to the data disk of m1 fails: Read-only file system']);
  expect(gone).toEqual([
    'a test write to the data disk of m1 succeeds, and its file system was checked',
  ]);
  await until('an acknowledged write', 30_000, async () => (await put()) === 'ok' || undefined);
});

test.each([
  ['disk-full', () => diskFull(m1, { free: 30_000_000 })],
  ['disk-noisy', () => diskNoisy(m1)],
])('files removed by the revert of %s stay removed after an immediate crash', async (_, fault) => {
  const files = (): Promise<string> =>
    until('a running etcd', 30_000, async () => {
      const { code, stdout } = await m1.session.run('ls -A /proc/$(pgrep -ox etcd)/root/data');
      return code === 0 ? stdout : undefined;
    });
  const before = await files();
  const first = await fault().prepare(`t${++id}`);
  await first.inject();
  await first.heal();
  const crash = await diskReadOnly(m1).prepare(`t${++id}`);
  await crash.inject();
  await crash.heal();
  expect(await files()).toBe(before);
});
