import { expect, test } from 'vitest';
import { readDowngrade } from '../../../src/etcd/upgrade/read-downgrade.ts';
import { startFakeMembers } from '../../fixtures/fake-members.ts';

test.each([
  ['3.5.0', 'cluster has a downgrade job in progress', { downgradesTo: '3.4.0' }],
  ['3.5.0', 'permission denied', { isDowngradeUnknown: true }],
  ['3.6.0', 'cluster has a downgrade job in progress', {}],
])('a cluster of %s that says "%s" gives %o', async (clusterVersion, Downgrade, to) => {
  await using cluster = await startFakeMembers([{ fails: { Downgrade } }]);
  expect(await readDowngrade({ clusterVersion }, cluster.at(1)[0])).toEqual(to);
});
