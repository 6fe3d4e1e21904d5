import { expect, test } from 'vitest';
import { readParameters } from '../../src/lib/parameters.ts';
import { settled } from '../../src/run/cells.ts';
import { loadScenarios } from '../../src/run/load-scenarios.ts';

test.each([
  'auth',
  'certificate-refused',
  'certificate-rotation',
  'disaster',
  'grow-shrink',
  'member-replace',
  'power-loss',
  'snapshot-restore',
])('%s notices a crash of a member that it restarts or removes later', async (name) => {
  const [loaded] = await loadScenarios([name]);
  const { parameters = {}, assertions = [] } = loaded?.scenario.definition ?? {};
  const checks = settled(assertions, { parameters: readParameters(name, parameters, []) });
  expect(checks.map((check) => check.name)).toContain('members-survive');
});
