import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import { FaultNotVerified } from '../../../src/cluster/fault.ts';
import { readProcess } from '../../../src/faults/process/etcd-process.ts';
import { clockSkew } from '../../../src/faults/time/clock-skew.ts';
import { injectAndHeal, prepareFault, runUndoScripts } from '../../fixtures/fault-phases.ts';
import { type TestMembers, startMembers } from '../../fixtures/docker/members.ts';

let started: TestMembers;
let m1: Member;
beforeAll(async () => {
  started = await startMembers({ members: 1 }, { name: 'clock' });
  m1 = started.cluster.member('m1');
});
afterAll(() => started?.[Symbol.asyncDispose]());

/** How far etcd's log is ahead of this machine, in whole minutes. A compaction makes etcd write a line. */
async function aheadMinutes(): Promise<number> {
  const askedMs = Date.now();
  const put = await m1.client.perform({ kind: 'put', key: 'k', value: 'v' }, { deadlineMs: 3000 });
  if (put.status !== 'ok' || put.result.kind !== 'put') throw new Error('no put');
  const request = { kind: 'compact', revision: put.result.revision } as const;
  await m1.client.perform(request, { deadlineMs: 3000 });
  const log = (): string => readFileSync(join(started.logFolder, 'm1.log'), 'utf8');
  const line = `"revision":${put.result.revision}`;
  await expect.poll(log, { timeout: 30_000 }).toContain(line);
  const [last = '{}'] = log().split('\n').filter((each) => each.includes(line)); // oxfmt-ignore
  return Math.round((Date.parse((JSON.parse(last) as { ts: string }).ts) - askedMs) / 60_000);
}

test.each([
  ['ahead', 60],
  ['behind', -60],
] as const)(
  'shifts responses and logs of etcd by an hour %s, until it is reverted',
  async (direction, minutes) => {
    const { proof } = await injectAndHeal(clockSkew(m1, { by: '1h', direction }), async () => {
      expect(await aheadMinutes()).toBe(minutes);
      // Other clocks must not change: the sidecar shares the process and network namespaces of
      // etcd.
      const sidecarMs = Number(await m1.session.must('date +%s')) * 1000;
      expect(Math.abs(sidecarMs - Date.now())).toBeLessThan(30_000);
    });
    expect(proof).toEqual([
      expect.stringMatching(`^HTTP responses of m1 are dated \\d+ s ${direction}$`),
    ]);
    expect(await aheadMinutes()).toBe(0);
  },
);

test('is reverted by its undo script, which may run twice, and is no longer active', async () => {
  const phases = await prepareFault(clockSkew(m1, { by: '1h' }));
  await expect(phases.verify()).rejects.toThrow(FaultNotVerified);
  await phases.inject();
  await runUndoScripts(phases);
  await runUndoScripts(phases);
  await expect(phases.verifyActive()).rejects.toThrow('the clock of m1 is not skewed: plain');
  expect(await phases.verifyHealed()).toHaveLength(1);
});

test('the undo resumes a process that the fault left stopped, but not one that something else stopped', async () => {
  const phases = await prepareFault(clockSkew(m1, { by: '1h' }));
  const { session } = await m1.tools('processes');
  const [, stopped = ''] = / (\S+[.]stopped)$/m.exec([...phases.undoScripts.values()].join()) ?? [];
  const state = async (): Promise<string> => (await readProcess(m1)).state;
  const stop = async (): Promise<void> => {
    await m1.session.must('pkill -STOP -x etcd');
    await expect.poll(state, { timeout: 30_000 }).toBe('stopped');
  };
  await stop();
  await runUndoScripts(phases);
  expect(await state()).toBe('stopped');
  // The state after the fault was killed before it could resume the process.
  await session.must(`touch ${stopped}`);
  await runUndoScripts(phases);
  expect(await state()).toBe('running');
  expect((await session.run(`ls ${stopped}`)).code).not.toBe(0);
  await stop();
  await phases.inject();
  expect(await state()).toBe('stopped');
  await m1.session.must('pkill -CONT -x etcd');
  await phases.heal();
});

test('ends with the process, even if its PID is reused', async () => {
  const phases = await prepareFault(clockSkew(m1, { by: '1h' }));
  await phases.inject();
  await m1.restart();
  await expect(phases.verifyActive()).rejects.toThrow(
    /^the clock of m1 is not skewed: process \d+ is gone$/,
  );
  await phases.heal();
  expect(await phases.verifyHealed()).toEqual(['the etcd process of m1 has ended']);
});

test('rejects a skew that is too small to measure', () => {
  expect(() => clockSkew(m1, { by: '3s' })).toThrow(
    'clock-skew cannot change a clock by 3 s: use whole seconds, more than 4',
  );
});

test('is reverted in a process that was paused while it read the clock', async () => {
  const { session } = await m1.tools('processes');
  const program = readFileSync('src/faults/time/vdso.pl', 'utf8');
  await session.must(`cat >/tmp/vdso.pl <<'END_OF_FILE'\n${program}\nEND_OF_FILE`);
  // dd reads the clock after each byte. 228 is clock_gettime.
  const said = await session.must(`(
    set -e
    dd status=progress bs=1 if=/dev/zero of=/dev/null >/dev/null 2>&1 &
    pid=$!
    trap 'kill -KILL $pid' EXIT
    until [ "$(cat /proc/$pid/comm)" = dd ]; do :; done
    vdso() { perl /tmp/vdso.pl $1 $pid $start 3600 /tmp/stopped; }
    start=$(perl /tmp/vdso.pl find $pid)
    vdso skew
    for try in $(seq 200); do
      kill -CONT $pid; sleep 0.01; kill -STOP $pid; sleep 0.01
      if grep -q '^228 ' /proc/$pid/syscall; then echo inside; break; fi
    done
    vdso restore; vdso restore; vdso look
    kill -CONT $pid
    vdso find >/dev/null; vdso skew; vdso look
  )`);
  expect(said.trim().split('\n')).toEqual(['inside', 'plain', 'skewed']);
});
