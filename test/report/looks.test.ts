import { expect, test } from 'vitest';
import type { RecordedRun } from '../../src/record/journal/recorded-run.ts';
import { junitXml } from '../../src/report/formats/junit.ts';
import { runJsonOf } from '../../src/report/formats/run-json.ts';
import { statusOf } from '../../src/report/matrix/run-status.ts';
import { reportModel } from '../../src/report/model.ts';
import { renderReport } from '../../src/report/page/render.ts';
import { partitionRun } from '../fixtures/recorded-run.ts';
import { violatedVerdict } from '../fixtures/verdicts.ts';

/** The same run, started with `--control`. */
const controlled = (run: RecordedRun, violates?: string): RecordedRun => ({
  ...run,
  events: run.events.map((event) =>
    event.type === 'run.started'
      ? {
          ...event,
          control: 'fsync is off',
          ...(violates && { mustFail: { violates: [violates], alongside: [] } }),
        }
      : event,
  ),
});

test.each([
  [
    'a control run that fails',
    controlled(partitionRun({ verdicts: [violatedVerdict] })),
    'Failed as expected',
  ],
  [
    'a control run in which the right check fails',
    controlled(partitionRun({ verdicts: [violatedVerdict] }), violatedVerdict.assertion),
    'Failed as expected',
  ],
  [
    'a control run in which only another check fails',
    controlled(partitionRun({ verdicts: [violatedVerdict] }), 'throughput'),
    'Failed, but not as expected',
  ],
  ['a control run that passes', controlled(partitionRun()), 'Passed, but had to fail'],
  ['another run that fails', partitionRun({ verdicts: [violatedVerdict] }), 'Failed'],
])('%s', (_, run, word) => {
  expect(renderReport(run)).toContain(`<title>${word}: partition</title>`);
});

test.each([
  ['passes', controlled(partitionRun())],
  ['fails elsewhere', controlled(partitionRun({ verdicts: [violatedVerdict] }), 'throughput')],
])('a control run that %s differs in every result from one that fails as it must', (_, run) => {
  const model = reportModel(run);
  const json = runJsonOf(model);
  expect(json).toMatchObject({ outcome: 'inconclusive', exitCode: 2 });
  expect(statusOf({ ...json, command: './drill run partition --control' }, [])).toBe(
    'inconclusive',
  );
  expect(junitXml(model)).toContain('errors="1"');
});
