import { expect, test } from 'vitest';
import { identifyMembers } from '../../../src/cluster/external/identify-members.ts';
import { withDowngrade } from '../../../src/cluster/external/survey.ts';
import { startFakeMembers } from '../../fixtures/fake-members.ts';

test.for([
  ['3.5.35', {}, 1],
  ['3.6.16', {}, 0],
  ['3.5.35', { access: 'none' }, 0],
] as const)('beside %s and with the limits %j, a hidden downgrade is %i warning', async (row) => {
  const [version, lacks, length] = row;
  const refusing = { version: '3.5.35', fails: { Downgrade: 'permission denied' } };
  await using cluster = await startFakeMembers([refusing, { ...refusing, version }]);
  const found = await identifyMembers(cluster.at(1, 2).map((target) => ({ target })));
  const members = await withDowngrade(found.map((each) => ({ ...each, runsAs: '', lacks })));
  expect(members.flatMap(({ warnings = [] }) => warnings)).toHaveLength(length);
  expect(members.map((each) => each.lacks)).toEqual([lacks, lacks]);
});
