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

test('tells when the address of one member answers as another', async () => {
  const ids: Record<string, string> = { m1: '1', m2: '2' };
  const members = Object.keys(ids).map((name) => ({
    name,
    state: 'running',
    admin: { status: async () => ({ memberId: ids[name], leader: '2', raftTerm: 2 }) },
    client: { target: { address: '127.0.0.1:1' } },
  }));
  const twins: string[] = [];
  await using observer = startObserver(
    () => members as unknown as Member[],
    () => 0,
    () => undefined,
    {
      onTwin: ({ name }, other) => twins.push(`${name} is ${other}`),
    },
  );
  await until('a leader', 5000, () => observer.majority().leader ?? undefined);
  expect(twins).toEqual([]);
  ids['m1'] = '2';
  expect(await until('a twin', 5000, () => twins[0])).toBe('m1 is m2');
});

test('does not record a leader that is none of the members as no leader', async () => {
  let leader = '1';
  const status = async () => ({ memberId: '1', leader, raftTerm: 2 });
  const client = { target: { address: '127.0.0.1:1' } };
  const member = { name: 'm1', state: 'running', admin: { status }, client };
  const unknown: string[] = [];
  await using observer = startObserver(
    () => [member as unknown as Member],
    () => 0,
    () => undefined,
    { onUnknownLeader: (id) => unknown.push(id) },
  );
  await until('a leader', 5000, () => observer.majority().leader ?? undefined);
  leader = '4';
  expect(await until('the new leader', 5000, () => unknown[0])).toBe('4');
  expect(observer.view('m1').leader).toBe('m1');
});
