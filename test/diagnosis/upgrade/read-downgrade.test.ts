import { expect, test } from 'vitest';
import { readDowngrade } from '../../../src/diagnosis/upgrade/read-downgrade.ts';
import { startFakeMembers } from '../../fixtures/fake-members.ts';

test.each([
  ['3.5.0', 'cluster has a downgrade job in progress', { downgradesTo: '3.4.0' }],
  ['3.5.0', 'permission denied', { isDowngradeUnknown: true }],
  ['3.6.0', 'cluster has a downgrade job in progress', {}],
])('a cluster of %s that says "%s" gives %o', async (clusterVersion, Downgrade, to) => {
  await using cluster = await startFakeMembers([{ fails: { Downgrade } }]);
  expect(await readDowngrade({ clusterVersion }, cluster.at(1)[0], 0)).toEqual(to);
});

test('a downgrade that ends by itself is none to 3.4', async () => {
  const answers = ['cluster has a downgrade job in progress'];
  const fails = {
    get Downgrade() {
      return answers.shift() ?? 'permission denied';
    },
  };
  await using cluster = await startFakeMembers([{ fails }]);
  expect(await readDowngrade({ clusterVersion: '3.5.0' }, cluster.at(1)[0], 100)).toEqual({
    isDowngradeUnknown: true,
  });
  expect(answers).toEqual([]);
});
