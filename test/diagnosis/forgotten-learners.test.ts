import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import type { IdentifiedMember } from '../../src/cluster/external/identify-members.ts';
import { survey } from '../../src/cluster/external/survey.ts';
import { forgottenLearners } from '../../src/diagnosis/forgotten-learners.ts';

// github.com/etcd-io/etcd/issues/21694
test.each([
  ['3.6.11', 1, ['m1-id']],
  ['3.6.11', 0, []],
  ['3.6.12', 1, []],
])('in etcd %s, a voter whose metrics say learner=%s may be one: %j', async (version, is, ids) => {
  await using server = createServer(
    (_, answer) => void answer.end(`etcd_server_is_learner ${is}\n`),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const member = {
    target: { member: 'm1', address },
    info: { id: 'm1-id', isLearner: false },
    status: { version, isLearner: false },
  };
  expect(await forgottenLearners([member])).toEqual(ids);
  // No fault is injected while it is unknown who votes.
  const [surveyed] = await survey(
    [{ ...member, listed: [] } as unknown as IdentifiedMember],
    expect.unreachable,
  );
  expect(surveyed?.info.isLearner).toBe(ids.length > 0);
  expect(surveyed?.lacks.access?.startsWith('the quorum is unknown')).toBe(ids.length > 0);
});

test('a learner of a newer release knows better than the list of an older member', async () => {
  const target = { member: 'm1', address: '127.0.0.1:1' };
  const found = await forgottenLearners([
    {
      target,
      info: { id: 'old', isLearner: false },
      status: { version: '3.5.16', isLearner: false },
    },
    {
      target,
      info: { id: 'new', isLearner: false },
      status: { version: '3.5.35', isLearner: true },
    },
  ]);
  expect(found).toEqual(['new']);
});
