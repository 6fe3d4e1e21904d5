import { expect, test } from 'vitest';
import { endingWithReasons, startRun } from '../fixtures/drill.ts';
import { passedUnlessStalled } from '../fixtures/passed-unless-stalled.ts';

test('members refuse clients without a valid certificate, and the report has the log lines', async () => {
  await using run = await startRun(['certificate-refused', '--short']);
  const { stdout } = await run.ended;
  expect(passedUnlessStalled(run.json()), endingWithReasons(stdout)).toBe(true);
  expect(stdout).toContain('35 certificates refused on client, metrics, peer and HTTP ports');
  expect(run.read('report.html')).toContain('x509: certificate has expired or is not yet valid');
});
