import { expect, test } from 'vitest';
import { readRun } from '../../src/record/journal/read.ts';
import { observed } from '../../src/record/journal/recorded-run.ts';
import { endingWithReasons, startRun } from '../fixtures/drill.ts';
import { passedUnlessStalled } from '../fixtures/passed-unless-stalled.ts';

test('members refuse clients without a valid certificate, and the report has the log lines', async () => {
  await using run = await startRun(['certificate-refused', '--short']);
  const { stdout } = await run.ended;
  expect(passedUnlessStalled(run.json()), endingWithReasons(stdout)).toBe(true);
  expect(stdout).toContain('35 certificates refused on client, metrics, peer and HTTP ports');
  expect(run.read('report.html')).toContain('x509: certificate has expired or is not yet valid');
});

test('lines about the gateway of the member, which 3.6 refuses too, belong to no certificate', async () => {
  await using run = await startRun(['certificate-refused', '--short', '--etcd', '3.6.16']);
  await run.ended;
  const shown = observed(await readRun(run.folder), 'certificate-shown');
  const logged = (certificate: string) =>
    shown.find((each) => each.port === 'client' && each.certificate === certificate)?.logged;
  expect(logged('revoked')).toContain('revoked');
  expect(shown.filter((each) => each.logged?.includes('createTransport'))).toEqual([]);
});
