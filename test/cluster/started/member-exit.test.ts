import type Docker from 'dockerode';
import { expect, test } from 'vitest';
import type { Member } from '../../../src/cluster/member.ts';
import { createMember } from '../../../src/cluster/started/create-member.ts';
import type { MemberLog } from '../../../src/cluster/member-log.ts';
import type { Sandbox } from '../../../src/cluster/started/sandbox.ts';
import type { Engine } from '../../../src/docker/engine.ts';
import type { JournalEvent } from '../../../src/record/journal/events.ts';

/** A running member whose exit and log the test controls. Its clock starts at 5. */
async function running() {
  const events: JournalEvent[] = [];
  let exit = Promise.withResolvers<{ StatusCode: number }>();
  const log = Promise.withResolvers<string>();
  const container = {
    start: () => {
      exit = Promise.withResolvers();
      return Promise.resolve();
    },
    kill: () => Promise.resolve(),
    stop: () => Promise.resolve(),
    wait: () => exit.promise,
  } as unknown as Docker.Container;
  let clock = 5;
  const member = await createMember(
    { name: 'm1', clientAddress: '127.0.0.1:1' } as Sandbox,
    { reference: 'etcd', version: '3.7.3', source: 'go:3.7.3' },
    {
      engine: {} as Engine,
      nowMs: () => clock,
      write: (event) => events.push(event),
      log: {
        follow: () => Promise.resolve(),
        lastWords: () => log.promise,
      } as unknown as MemberLog,
      plan: () => Promise.resolve(() => Promise.resolve(container)),
      security: { root: {}, application: {} },
      newAccess: () => Promise.resolve({}),
    },
  );
  await member.start();
  return {
    member,
    /** etcd exits now, and its last log line follows a second later. */
    async panics() {
      exit.resolve({ StatusCode: 2 });
      await new Promise(setImmediate);
      clock += 1000;
    },
    say: (words: string) => log.resolve(words),
    states: () =>
      events.flatMap((event) => (event.type === 'member.state' ? [[event.t, event.state]] : [])),
    details: () => events.flatMap((event) => ('detail' in event ? [event.detail] : [])),
  };
}

test.each<[string, (member: Member) => Promise<void>, [number, string][]]>([
  ['killed', (member) => member.kill(), [[1005, 'killed']]],
  ['stopped', (member) => member.stop(), [[1005, 'stopped']]],
  [
    'started',
    (member) => member.start(),
    [
      [1005, 'starting'],
      [1005, 'running'],
    ],
  ],
  ['disposed of', async (member) => member[Symbol.asyncDispose](), []],
])('records a panic even if the member is %s while its log is read', async (_, act, after) => {
  const { member, panics, say, states, details } = await running();
  await panics();
  const acting = act(member);
  await new Promise(setImmediate);
  say('panic: unmarshal should never fail');
  await acting;
  expect(states()).toEqual([[5, 'starting'], [5, 'running'], [5, 'exited'], ...after]);
  expect(details()).toEqual(['exit code 2: panic: unmarshal should never fail']);
});

test('does not record a requested stop as a crash', async () => {
  const { member, panics, say, states } = await running();
  const killing = member.kill();
  await panics();
  say('');
  await killing;
  expect(states()).toEqual([
    [5, 'starting'],
    [5, 'running'],
    [5, 'killed'],
  ]);
});
