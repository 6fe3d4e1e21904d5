import { expect, test } from 'vitest';
import { drillHere } from '../fixtures/drill.ts';

test('an error shows terminal codes in a name as text', async () => {
  const { stderr } = await drillHere(['attach', 'a\u001B[2J\r.yaml']);
  expect(stderr).toContain('Cannot read a␛[2J␍.yaml: ');
  expect(stderr).not.toContain('\u001B');
});
