import { PassThrough } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { happened } from '../../src/chaos/moments.ts';
import { openMemberLog } from '../../src/cluster/member-log.ts';
import type { Member } from '../../src/cluster/member.ts';
import { exitCode } from '../../src/lib/errors.ts';
import type { Stage } from '../../src/run/stage.ts';
import { whenLogged } from '../../src/steps/when-logged.ts';

/** A member with a real log, on a stage whose clock jumps with each wait. */
async function logging() {
  let nowMs = 0;
  const log = openMemberLog(
    'm1',
    undefined,
    () => nowMs,
    () => undefined,
  );
  const printed = new PassThrough();
  await log.follow(async (stdout) => printed.pipe(stdout) as PassThrough);
  const member = { name: 'm1', image: { version: '3.7.5' }, onLog: log.listen } as Member;
  const run = async (ms: number) => {
    nowMs += ms;
    await setImmediate();
  };
  const stage = { cluster: { members: [member] }, load: { run }, nowMs: () => nowMs };
  const print = async (message: string) => {
    printed.write(`{"level":"info","msg":"${message}"}\n`);
    await setImmediate();
  };
  return { stage: stage as unknown as Stage, member, print };
}

test('acts once, at the line, while its cause goes on', async () => {
  const { stage, member, print } = await logging();
  const order: string[] = [];
  await print('applying snapshot');
  const result = await whenLogged(stage, member, 'applying snapshot', {
    async cause() {
      for (const message of ['receiving', 'applying snapshot', 'applying snapshot']) {
        order.push(message);
        await print(message);
      }
    },
    act: async () => order.push('act'),
  });
  expect(order).toEqual(['receiving', 'applying snapshot', 'act', 'applying snapshot']);
  expect(result).toBe(3);
});

const mustNotAct = () => Promise.reject(new Error('acted'));

test('is inconclusive if the line does not come', async () => {
  const { stage, member, print } = await logging();
  const cause = () => print('applied snapshot');
  await expect(
    whenLogged(stage, member, 'applying snapshot', { cause, act: mustNotAct }),
  ).rejects.toMatchObject({
    code: exitCode.inconclusive,
    message:
      'm1 did not log "applying snapshot". Check in logs/m1.log how etcd 3.7.5 words that line.',
  });
});

test('passes on a failure of the cause, before or after the line', async () => {
  const { stage, member, print } = await logging();
  const failAfter = (message: string) => async () => {
    await print(message);
    throw new Error('no leader');
  };
  await expect(
    whenLogged(stage, member, 'line', { cause: failAfter('other'), act: mustNotAct }),
  ).rejects.toThrow('no leader');
  await expect(
    whenLogged(stage, member, 'line', { cause: failAfter('line'), act: async () => undefined }),
  ).rejects.toThrow('no leader');
});

test('refuses a member without a log before the cause begins', async () => {
  const { stage, member } = await logging();
  await expect(
    whenLogged(stage, { ...member, hasNoLog: true }, 'x', { cause: mustNotAct, act: mustNotAct }),
  ).rejects.toThrow('drill cannot read the log of m1');
});

test('an action of a sequence waits for its line while the action before it lasts', async () => {
  const { stage, member, print } = await logging();
  const running = { member, term: 1, isOver: false, over: Promise.resolve([]) };
  let hasBegun = false;
  const waiting = happened(stage, 'log:defragmenting', [running]).then(() => (hasBegun = true));
  await print('compact tree index');
  expect(hasBegun).toBe(false);
  await print('defragmenting');
  expect(await waiting).toBe(true);
});
