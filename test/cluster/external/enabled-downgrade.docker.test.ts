import { expect, test } from 'vitest';
import { identifyMembers } from '../../../src/cluster/external/identify-members.ts';
import { survey } from '../../../src/cluster/external/survey.ts';
import { openAdmin } from '../../../src/etcd/admin.ts';
import { openClient } from '../../../src/etcd/client.ts';
import { startSingleEtcd } from '../../fixtures/docker/single-etcd.ts';

test('does not stop a member of 3.5 while a downgrade is enabled', { tags: ['long'] }, async () => {
  await using etcd = await startSingleEtcd({ request: 'deb:trixie' });
  await using client = openClient({ member: 'm1', address: etcd.address });
  const members = await identifyMembers([{ target: client.target, container: etcd.containerId }]);
  const whyNotStop = async () => (await survey(members, (_, task) => task()))[0]?.lacks.stop;
  expect(await whyNotStop()).toBeUndefined();
  // It times out although it works.
  await expect(openAdmin(client).downgrade('enable', '3.4')).rejects.toThrow('timed out');
  expect(await whyNotStop()).toContain('while a downgrade is enabled');
});
