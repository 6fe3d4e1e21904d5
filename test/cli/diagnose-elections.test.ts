import { expect, test } from 'vitest';
import { diagnosisText } from '../../src/cli/diagnose/diagnosis-text.ts';
import { diagnose } from '../../src/diagnosis/diagnose.ts';
import { cluster } from '../fixtures/cluster-state.ts';

function printed(leadersSeen: number): string {
  const state = cluster({ clusterFile: 'prod.yaml', m2: { metrics: { leadersSeen } } });
  return diagnosisText(state, diagnose(state), { verbose: false }).join('\n');
}

test('points to `explain` after elections, but not for the first leader', () => {
  expect(printed(4)).toMatch(/3 leader changes since their start.*\n.* explain --on prod\.yaml/);
  expect(printed(1)).not.toContain('explain');
});
