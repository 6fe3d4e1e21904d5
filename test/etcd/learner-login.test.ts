import { expect, test } from 'vitest';
import { openAdmin } from '../../src/etcd/admin.ts';
import { type EtcdTarget, openClient } from '../../src/etcd/client.ts';
import { findMembers } from '../../src/etcd/find-members.ts';
import { firstVoter } from '../../src/etcd/locate-member.ts';
import {
  AuthenticateResponseSchema,
  MemberListResponseSchema,
  StatusResponseSchema,
} from '../../src/etcd/proto/etcd_pb.js';
import { answer, startFakeEtcd } from '../fixtures/fake-etcd.ts';

const credentials = { user: 'root', password: () => 'secret' };

test('reads a learner with a token from a voter', async () => {
  await using servers = new AsyncDisposableStack();
  const members: { ID: bigint; name: string; isLearner: boolean; clientURLs: string[] }[] = [];
  const start = async (ID: bigint, isLearner: boolean): Promise<EtcdTarget> => {
    const server = await startFakeEtcd((method, _, token) => {
      if (isLearner && method !== 'Status')
        return { code: 14, details: 'etcdserver: rpc not supported for learner' };
      if (method === 'Authenticate') return answer(AuthenticateResponseSchema, { token: 'good' });
      if (token !== 'good') return { code: 3, details: 'etcdserver: user name is empty' };
      const header = { memberId: ID, clusterId: 7n };
      return method === 'Status'
        ? answer(StatusResponseSchema, { header, version: '3.6.16', leader: 1n, isLearner })
        : answer(MemberListResponseSchema, { header, members });
    });
    const { address } = servers.use(server);
    members.push({ ID, name: `m${ID}`, isLearner, clientURLs: [`http://${address}`] });
    return { member: address, address, credentials };
  };
  const voter = await start(1n, false);
  const learner = await start(2n, true);
  for (const named of [[voter], [learner, voter]]) {
    expect(await firstVoter(named)).toBe(voter);
    const found = await findMembers(named);
    expect(found.members.map(({ name }) => name)).toEqual(['m1', 'm2']);
    await using client = openClient(found.members[1]?.target ?? learner);
    expect(await openAdmin(client).status()).toMatchObject({ isLearner: true });
  }
  await expect(findMembers([learner])).rejects.toThrow('It is a learner: name a voting member');
});
