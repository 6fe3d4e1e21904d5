import { expect, test } from 'vitest';
import type { Member } from '../../src/cluster/member.ts';
import { openMembership } from '../../src/cluster/membership.ts';

test('changes the members only after a new one has joined, which would exit otherwise', async () => {
  const listed = [{ name: 'm1', peerUrls: ['m1'] }];
  const namesAtChange: string[][] = [];
  const admin = {
    memberList: async () => listed,
    async memberAdd({ peerUrls }: { peerUrls: string[] }) {
      namesAtChange.push(listed.map(({ name }) => name));
      listed.push({ name: '', peerUrls });
    },
  };
  const member = (name: string): Member => {
    const publish = () =>
      Object.assign(
        listed.find((one) => one.peerUrls[0] === name)!,
        { name },
      );
    const start = async () => void setTimeout(publish, 50);
    return { name, peerUrl: name, state: 'running', image: {}, admin, start } as unknown as Member;
  };
  const members = [member('m1')];
  const membership = openMembership({
    members,
    make: async () => member(`m${members.length + 1}`),
    nowMs: () => 0,
    write: () => undefined,
    signal: new AbortController().signal,
  });
  await membership.add();
  await membership.add({ start: false });
  expect(namesAtChange).toEqual([['m1'], ['m1', 'm2']]);
});
