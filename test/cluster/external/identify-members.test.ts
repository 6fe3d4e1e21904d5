import { expect, test } from 'vitest';
import { identifyMembers } from '../../../src/cluster/external/identify-members.ts';
import {
  MemberListResponseSchema,
  RangeResponseSchema,
  StatusResponseSchema,
} from '../../../src/etcd/proto/etcd_pb.js';
import { answer, startFakeEtcd } from '../../fixtures/fake-etcd.ts';
import { startFakeMembers } from '../../fixtures/fake-members.ts';

const lock = { key: Buffer.from('drill/!running'), value: Buffer.from('kill-1a2b') };

test.each([
  [[], /^1 of the 2 members does not answer: 127\.0\.0\.1:1 \(/],
  [
    [lock],
    /^1 of the 2 members does not answer, and another drill uses this cluster \(kill-1a2b\)/,
  ],
])('a member is down, while the others answer (%#)', async (kvs, message) => {
  const header = { memberId: 1n, clusterId: 7n };
  const urls = ['127.0.0.1:1'];
  await using etcd = await startFakeEtcd((method) => {
    if (method === 'Range') return answer(RangeResponseSchema, { header, kvs });
    return method === 'Status'
      ? answer(StatusResponseSchema, { header, version: '3.6.0', leader: 1n })
      : answer(MemberListResponseSchema, {
          header,
          members: [etcd.address, ...urls].map((address, index) => ({
            ID: BigInt(index + 1),
            name: `m${index + 1}`,
            clientURLs: [`http://${address}`],
          })),
        });
  });
  const target = { member: 'm1', address: etcd.address };
  await expect(identifyMembers([{ target }])).rejects.toThrow(message);
});

test.for([
  ['m1', 2380, /stale members .*: 2\. Restore again/],
  ['m2', 2381, /no other member\. If there is no such member, restore again/],
] as const)('the list has an unstarted "%s" at the peer port %i', async ([name, port, said]) => {
  const header = { memberId: 1n, clusterId: 7n };
  await using etcd = await startFakeEtcd((method) =>
    method === 'Status'
      ? answer(StatusResponseSchema, { header, version: '3.6.0', leader: 1n })
      : answer(MemberListResponseSchema, {
          header,
          members: [
            {
              ID: 1n,
              name: 'm1',
              peerURLs: ['http://h:2380'],
              clientURLs: [`http://${etcd.address}`],
            },
            { ID: 2n, name, peerURLs: [`http://h:${port}`] },
          ],
        }),
  );
  await expect(
    identifyMembers([{ target: { member: 'm1', address: etcd.address } }]),
  ).rejects.toThrow(said);
});

test('a member that answers only when it is asked again counts as named', async () => {
  const late: { fails: Record<string, string> } = { fails: { Status: 'request timed out' } };
  await using cluster = await startFakeMembers([{}, {}, late], (method) => {
    if (method === 'MemberList') late.fails = {};
  });
  const places = cluster.at(1, 2, 3).map((target, at) => ({ target, host: `host-${at + 1}` }));
  const members = await identifyMembers(places);
  expect(members.map(({ host }) => host)).toEqual(['host-1', 'host-2', 'host-3']);
});
