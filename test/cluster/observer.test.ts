import { expect, test } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import { startObserver } from '../../src/cluster/observer.ts';
import { until } from '../fixtures/until.ts';

test('a killed member counts as reachable until it gives no answer', async () => {
  let [answers, isAlive] = [0, true];
  const status = async () => {
    if (!isAlive) throw new Error('refused');
    answers += 1;
    return { memberId: '1', leader: '1', raftTerm: 2 };
  };
  const client = { target: { address: '127.0.0.1:1' } };
  const member = { name: 'm1', state: 'running', admin: { status }, client };
  await using observer = startObserver(
    () => [member as unknown as Member],
    () => 0,
    () => undefined,
  );
  await until('a view', 5000, () => observer.view('m1').reachable || undefined);
  member.state = 'killed';
  answers = 0;
  await until('two more answers', 5000, () => answers >= 2 || undefined);
  expect(observer.view('m1').reachable).toBe(true);
  expect(observer.majority().leader).toBeNull();
  isAlive = false;
  await until('its death', 5000, () => !observer.view('m1').reachable || undefined);
});
