/** @module-tag long */
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import type { Session } from '../../../src/cluster/session.ts';
import { cgroupOf } from '../../../src/faults/cgroup.ts';
import { FaultNotVerified } from '../../../src/cluster/fault.ts';
import { cpuBurn } from '../../../src/faults/resources/cpu-burn.ts';
import { cpuQuota } from '../../../src/faults/resources/cpu-quota.ts';
import { fileDescriptors } from '../../../src/faults/resources/file-descriptors.ts';
import { memoryLimit } from '../../../src/faults/resources/memory-limit.ts';
import { docker } from '../../fixtures/docker/docker.ts';
import { lines } from '../../fixtures/lines.ts';
import { injectAndHeal, prepareFault, runUndoScripts } from '../../fixtures/fault-phases.ts';
import { type TestMembers, startMembers } from '../../fixtures/docker/members.ts';

let started: TestMembers;
let m1: Member;
beforeAll(async () => {
  started = await startMembers({ members: 1 }, { name: 'resources' });
  m1 = started.cluster.member('m1');
});
afterAll(() => started?.[Symbol.asyncDispose]());

let puts = 0;
const put = async (): Promise<string> => {
  const request = { kind: 'put', key: 'k', value: `${++puts}` } as const;
  return (await m1.client.perform(request, { deadlineMs: 5000 })).status;
};

/** A file in the cgroup of etcd, read with the `docker` command. */
async function cgroupFile(controller: string, v1: string, v2: string): Promise<string> {
  const { target, version, folder } = await cgroupOf(m1, controller);
  return docker(['exec', target.container, 'cat', `${folder}/${version === 1 ? v1 : v2}`]);
}
const quota = (): Promise<string> => cgroupFile('cpu', 'cpu.cfs_quota_us', 'cpu.max');

test('cpu-quota throttles etcd, and the revert restores the quota', async () => {
  const before = await quota();
  const working = { on: true };
  const work = (async () => {
    while (working.on) await put();
  })();
  try {
    const { proof } = await injectAndHeal(cpuQuota(m1, { percent: 1 }), async () => {
      expect((await quota()).split(' ')[0]).toBe('1000');
    });
    expect(proof).toEqual([
      expect.stringMatching(/^the kernel throttled m1 in \d+ periods \(.*: 1000/),
    ]);
  } finally {
    working.on = false;
    await work;
  }
  expect(await quota()).toBe(before);
});

test('cpu-quota is not verified before the injection, and its undo script reverts it', async () => {
  const before = await quota();
  const phases = await prepareFault(cpuQuota(m1, { percent: 50 }));
  await expect(phases.verify()).rejects.toThrow(FaultNotVerified);
  await phases.inject();
  await runUndoScripts(phases);
  expect(await quota()).toBe(before);
  await expect(phases.verifyActive()).rejects.toThrow(FaultNotVerified);
  await phases.verifyHealed();
});

test('cpu-quota rejects a second quota, because each revert restores the previous value', async () => {
  {
    await using _ = await started.cluster.inject(cpuQuota(m1, { percent: 1 }));
    await expect(prepareFault(cpuQuota(m1, { percent: 50 }))).rejects.toThrow(
      'm1 already has a cpu-quota: heal it first.',
    );
  }
  await prepareFault(cpuQuota(m1, { percent: 50 }));
});

/** A member whose tools take longer for each step, as on a busy machine. */
const slowed = (member: Member): Member => ({
  ...member,
  async tools(ability) {
    const { container, session } = await member.tools(ability);
    const must: Session['must'] = (script, deadlineMs) =>
      session.must(`sleep() { command sleep 0.2; }\n${script}`, deadlineMs);
    return { container, session: { ...session, must } };
  },
});

test('cpu-burn fails if its burners cannot join the cgroup of the member', async () => {
  const phases = await prepareFault(cpuBurn(slowed(m1), { burners: 2 }));
  await m1.stop();
  try {
    await expect(phases.inject()).rejects.toThrow(/not all 2 burners could join \/cg\//);
  } finally {
    await phases.heal();
    await m1.start();
  }
  await phases.verifyHealed();
});

test('cpu-burn runs in the cgroup of etcd, and the revert stops all burners', async () => {
  const busy = async (): Promise<number> => lines(await cgroupFile('cpu', 'cgroup.procs', 'cgroup.procs')).length; // oxfmt-ignore
  const alone = await busy();
  const { proof } = await injectAndHeal(cpuBurn(m1, { burners: 2 }), async (phases) => {
    expect(await busy()).toBe(alone + 2);
    await runUndoScripts(phases);
    expect(await busy()).toBe(alone);
    await expect(phases.verifyActive()).rejects.toThrow(
      '0 of 2 burners are busy in the cgroup of m1',
    );
    await phases.inject();
  });
  expect(proof).toEqual([
    expect.stringMatching(/^2 burners used \d+ ms of CPU time in the cgroup of m1$/),
  ]);
  expect(await busy()).toBe(alone);
});

test('cpu-burn is no longer active once a restart has moved etcd to a new container', async () => {
  const phases = await prepareFault(cpuBurn(m1, { burners: 1 }));
  const { target, folder } = await cgroupOf(m1, 'cpu');
  await phases.inject();
  try {
    await phases.verifyActive();
    await m1.restart();
    await expect(phases.verifyActive()).rejects.toThrow('m1 was restarted');
  } finally {
    await phases.heal();
  }
  await phases.verifyHealed();
  expect((await target.session.run(`test -e ${folder}`)).code).toBe(1);
});

test('memory-limit makes the kernel kill etcd, and the revert restores the limit and the member', async () => {
  const { proof, healed } = await injectAndHeal(memoryLimit(m1), async () => {
    // Not `OOMKilled`, because a busy Docker Engine sometimes loses that event.
    expect(await docker(['inspect', '-f', '{{.State.ExitCode}}', m1.etcdContainer])).toBe('137');
  });
  expect(proof).toEqual(['the kernel killed m1: out of memory (exit code 137)']);
  expect(healed.at(-1)).toMatch(/^the memory limit of m1 is \w+, as before$/);
  expect(await put()).toBe('ok');
});

test('memory-limit is reverted by its undo script, even if etcd was not killed yet', async () => {
  const limit = (): Promise<string> => cgroupFile('memory', 'memory.limit_in_bytes', 'memory.max');
  const before = await limit();
  const phases = await prepareFault(memoryLimit(m1));
  const { target, version, folder } = await cgroupOf(m1, 'memory');
  const file = version === 1 ? 'memory.limit_in_bytes' : 'memory.max';
  await target.session.must(`echo ${512 * 1024 * 1024} >${folder}/${file}`);
  expect(await limit()).not.toBe(before);
  await runUndoScripts(phases);
  expect(await limit()).toBe(before);
  expect(m1.state).toBe('running');
});

test('memory-limit is not verified if etcd exited for another reason', async () => {
  const phases = await prepareFault(memoryLimit(m1));
  await docker(['kill', '--signal', 'ABRT', m1.etcdContainer]);
  await expect(phases.verify()).rejects.toThrow(/^m1 exited with code \d+, but neither Docker nor the kernel reports that it ran out of memory$/); // oxfmt-ignore
  await phases.heal();
  await phases.verifyHealed();
});

test('file-descriptors stops etcd from answering new clients, and the revert restores the limit', async () => {
  const { proof } = await injectAndHeal(fileDescriptors(m1, { most: 160 }), async () => {
    expect(await answerWithIdleClients(0)).toBe('HTTP/1.1 200 OK');
    expect(await answerWithIdleClients(12)).toBe('');
  });
  expect(proof.at(-1)).toMatch(/^m1 may open 160 files \(before: \d+\)$/);
  const limits = await docker([
    'exec',
    m1.container,
    'sh',
    '-c',
    'cat /proc/$(pgrep -x etcd)/limits',
  ]);
  expect(limits).not.toMatch(/Max open files\s+160 /);
});

/**
 * The first line that a new client receives next to `idle` connections. Empty without an answer, for which it waits
 * longer if there must be one.
 */
async function answerWithIdleClients(idle: number): Promise<string> {
  const withinS = idle === 0 ? 20 : 1.5;
  const open = (to: number): string => `exec ${to}<>/dev/tcp/${m1.address}/2379`;
  const request = String.raw`GET /version HTTP/1.1\r\nHost: m1\r\nConnection: close\r\n\r\n`;
  const script = [
    ...Array.from({ length: idle }, (_, index) => open(10 + index)),
    'sleep 0.2',
    `${open(3)}; printf '${request}' >&3; timeout ${withinS} head -n 1 <&3 || true`,
  ];
  const { container } = m1;
  return (await docker(['exec', container, 'bash', '-c', script.join('\n')])).trim();
}
