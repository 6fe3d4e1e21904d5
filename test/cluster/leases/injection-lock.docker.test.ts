import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  RevertedMeanwhile,
  injecting,
  reverting,
} from '../../../src/cluster/leases/injection-lock.ts';
import { leaseExpired, registerUndo } from '../../../src/cluster/leases/lease.ts';
import { revertNow } from '../../../src/cluster/leases/undo-scripts.ts';
import { openSession } from '../../../src/cluster/session.ts';
import {
  type LeaseHolder,
  expireLease,
  startLeaseHolder,
} from '../../fixtures/docker/lease-holder.ts';

let holder: LeaseHolder;
beforeAll(async () => {
  holder = await startLeaseHolder('injection');
});
afterAll(() => holder?.[Symbol.asyncDispose]());

/** Registers an undo that removes `/tmp/<fault>`. */
const register = (fault: string): Promise<void> =>
  registerUndo(holder.session, { fault, title: fault, script: `rm -f /tmp/${fault}` });
const fileExists = async (fault: string): Promise<boolean> =>
  (await holder.session.run(`[ -e /tmp/${fault} ]`)).code === 0;
const isReverted = (fault: string): Promise<boolean> => leaseExpired(holder.session, fault);

test('a command that is running when the lease expires is reverted afterwards', async () => {
  await register('i1');
  await using inflight = await openSession(holder.container, 'the dead runner’s shell');
  const landing = injecting('i1', [inflight], async () => {
    await inflight.must('touch /tmp/begun; sleep 3; touch /tmp/i1');
  });
  await expect.poll(() => fileExists('begun'), { timeout: 30_000 }).toBe(true);
  await expireLease(holder);
  await landing;
  await expect.poll(() => isReverted('i1'), { timeout: 30_000 }).toBe(true);
  expect(await fileExists('i1')).toBe(false);
});

test('a command after the undo does not run', async () => {
  await register('i2');
  await using own = await openSession(holder.container, 'the sidecar of m1');
  const late = injecting('i2', [own], async () => {
    await own.must('touch /tmp/i2');
    await expireLease(holder);
    await expect.poll(() => isReverted('i2'), { timeout: 30_000 }).toBe(true);
    await own.must('touch /tmp/i2');
  });
  await expect(late).rejects.toThrow(
    new RevertedMeanwhile('the sidecar of m1 reverted i2 during its injection'),
  );
  expect(await fileExists('i2')).toBe(false);
});

test('a command that exceeds its limit is killed in the container', async () => {
  await register('i3');
  await using own = await openSession(holder.container, 'a shell');
  const hung = injecting('i3', [own], async () => void (await own.must('sleep 300', 1000)));
  await expect(hung).rejects.toThrow('a shell did not finish `sleep 300` in 1000 ms');
  await expect
    .poll(() => holder.session.run('pgrep -f "^sleep 300"'), { timeout: 30_000 })
    .toMatchObject({ code: 1 });
});

test(
  'a revert waits for `drill fault heal`, and runs also when the undo has run or hangs',
  { tags: ['long'] },
  async () => {
    const script =
      'mkdir /tmp/only-one || exit 1; touch /tmp/running; sleep 2; rmdir /tmp/only-one';
    const { session } = holder;
    await registerUndo(session, { fault: 'i5', title: 'i5', script });
    await using own = await openSession(holder.container, 'own');
    await using other = await openSession(holder.container, 'other');
    const byHand = other.must(revertNow('i5'), 20_000);
    await expect.poll(() => fileExists('running'), { timeout: 30_000 }).toBe(true);
    const revert = () => reverting('i5', [own], () => own.must(script));
    await revert();
    expect(await byHand).toBe('off i5 i5\n');
    await revert();

    const hangs = { fault: 'i6', title: 'i6', script: 'touch /tmp/hanging; exec sleep 8' };
    await registerUndo(session, hangs);
    const hanging = other.must(revertNow('i6'), 30_000);
    await expect.poll(() => fileExists('hanging'), { timeout: 30_000 }).toBe(true);
    await reverting('i6', [own], () => own.must('touch /tmp/i6', 8000));
    expect(await fileExists('i6')).toBe(true);
    await hanging;
  },
);

test('the lock applies only to commands of the injection', async () => {
  const { session } = holder;
  await using elsewhere = await openSession(holder.container, 'elsewhere');
  const over = Promise.withResolvers<void>();
  let background: Promise<string> | undefined;
  const unregistered = injecting('i4', [session], async () => {
    await elsewhere.must('touch /tmp/elsewhere');
    background = over.promise.then(() => session.must('echo later'));
    await session.must('touch /tmp/i4');
  });
  await session.must('touch /tmp/beside');
  await expect(unregistered).rejects.toThrow(RevertedMeanwhile);
  over.resolve();
  expect(await background).toBe('later\n');
  expect([
    await fileExists('elsewhere'),
    await fileExists('beside'),
    await fileExists('i4'),
  ]).toEqual([true, true, false]);
});
