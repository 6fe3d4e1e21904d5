import { expect, test } from 'vitest';
import { drillsFor } from '../../src/run/external-drills.ts';
import type { SurveyedMember } from '../../src/cluster/external/survey.ts';

const member = { name: 'm1', lacks: {}, info: { isLearner: false } } as unknown as SurveyedMember;

test('offers no drill that breaks a member which the cluster cannot spare', async () => {
  expect(await drillsFor([member])).toEqual(['steady-state']);
  expect(await drillsFor([member, member])).toEqual(['leader-transfer', 'steady-state']);
  expect(await drillsFor([member, member, member])).toContain('partition');
});
