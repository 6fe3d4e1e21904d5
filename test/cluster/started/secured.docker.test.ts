import { describe, expect, test } from 'vitest';
import { type Access, openClient } from '../../../src/etcd/client.ts';
import { startMembers } from '../../fixtures/docker/members.ts';

const put = (key: string) => ({ kind: 'put', key, value: 'v' }) as const;

describe.each([[{ tls: true, auth: true }], [{ auth: true }]])('a cluster with %j', (secured) => {
  test('lets the load write its own keys only, and strangers nothing', async () => {
    await using started = await startMembers({ members: 1, ...secured });
    const [member] = started.cluster.members;
    if (!member) throw new Error('there is no member');
    const write = async (access: Access, key: string): Promise<string> => {
      const target = { member: member.name, address: member.clientAddress, ...access };
      await using client = openClient(target);
      const outcome = await client.perform(put(key), { deadlineMs: 5000 });
      return outcome.status === 'ok' ? 'ok' : outcome.error.message;
    };
    const { application, client } = member;
    expect(await write(application, 'drill/load/k')).toBe('ok');
    expect(await write(application, 'other/k')).toBe('etcdserver: permission denied');
    expect(await write(client.target, 'other/k')).toBe('ok');
    const { tls } = application;
    expect(await write(tls?.ca ? { tls: { ca: tls.ca } } : {}, 'drill/load/k')).not.toBe('ok');
  });
});
