import { expect, test } from 'vitest';
import { readParameters } from '../../src/lib/parameters.ts';
import { settled } from '../../src/run/cells.ts';
import { loadScenarios } from '../../src/run/load-scenarios.ts';

test.each([
  'auth',
  'certificate-refused',
  'certificate-rotation',
  'disaster',
  'disk-full',
  'grow-shrink',
  'member-replace',
  'pool-full',
  'power-loss',
  'regression/13766',
  'regression/22340',
  'snapshot-restore',
])('%s notices a crash of a member that it restarts or removes later', async (name) => {
  const [loaded] = await loadScenarios([name]);
  const { parameters = {}, assertions = [] } = loaded?.scenario.definition ?? {};
  const checks = settled(assertions, { parameters: readParameters(name, parameters, []) });
  expect(checks.map((check) => check.name)).toContain('members-survive');
});
