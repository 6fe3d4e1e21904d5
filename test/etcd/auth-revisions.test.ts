import { expect, test } from 'vitest';
import { identifyMembers } from '../../src/cluster/external/identify-members.ts';
import { whyNotWrite } from '../../src/cluster/external/warnings.ts';
import { whyWritesDiverge } from '../../src/etcd/auth-revisions.ts';
import { startHeartbeat } from '../../src/gameday/heartbeat.ts';
import { type FakeMember, startFakeMembers } from '../fixtures/fake-members.ts';

const [newer, older] = [{ authRevision: 7 }, { authRevision: 5 }];
const off = { fails: { Authenticate: 'authentication is not enabled' } };

test('drill writes nothing to members with different auth revisions', async () => {
  const asked: string[] = [];
  await using cluster = await startFakeMembers([newer, newer, older], (each) => asked.push(each));
  const found = await identifyMembers(cluster.at(1, 2, 3).map((target) => ({ target })));
  const members = found.map((each) => ({ ...each, runsAs: '', lacks: {} }));
  const why = 'm1 has 7, m2 has 7 and m3 has 5';
  expect(await whyNotWrite(members, {})).toContain(why);
  await expect(startHeartbeat(members.map(({ target }) => target))).rejects.toThrow(why);
  expect(asked).not.toContain('Put');
});

test.for<[string, FakeMember, FakeMember]>([
  ['they are equal', newer, newer],
  ['one is out of the quorum', newer, { ...older, fails: { Alarm: 'no leader' } }],
  ['one does not tell', newer, { ...older, fails: { AuthStatus: 'permission denied' } }],
  ['authentication is off', { ...newer, ...off }, { ...older, ...off }],
])('auth revisions are no obstacle if %s', async ([, first, second]) => {
  await using cluster = await startFakeMembers([first, second]);
  expect(await whyWritesDiverge(cluster.at(1, 2))).toBeUndefined();
});

test('a member may catch up', async () => {
  const members = [newer, older];
  await using cluster = await startFakeMembers(members, (method) => {
    if (method === 'Alarm') members[1] = newer;
  });
  expect(await whyWritesDiverge(cluster.at(1, 2))).toBeUndefined();
});

test('sends no AuthStatus to 3.5, whose peers may run 3.4', async () => {
  const asked: string[] = [];
  const members = [newer, older].map((each) => ({ ...each, version: '3.5.35' }));
  await using cluster = await startFakeMembers(members, (each) => asked.push(each));
  await whyWritesDiverge(cluster.at(1, 2));
  expect(asked).toEqual(['Status', 'Status']);
});
