import { expect, test } from 'vitest';
import { startRun } from '../fixtures/drill.ts';
import { scenarioFile } from '../fixtures/scenario-file.ts';

const text = `import { scenario } from 'etcd-drill';

export default scenario({ summary: 'Ends with a learner.', assertions: [] }, async ({ cluster }) => {
  await cluster.add({ learner: true });
});
`;

test('a scenario that ends with a learner does not wait for a watch on it', async () => {
  await using file = await scenarioFile('learner', text);
  await using run = await startRun([file.path]);
  const { exitCode, stdout } = await run.ended;
  expect(stdout).not.toContain('The watch on m4');
  expect(exitCode).toBe(0);
});
