import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Verdict } from '../../../src/record/verdict.ts';
import { reportModel } from '../../../src/report/model.ts';
import { annotations, githubReporter, stepSummary } from '../../../src/report/formats/github.ts';
import { partitionRun } from '../../fixtures/recorded-run.ts';
import { runOf } from '../../fixtures/run-builder.ts';
import { recordingScreen } from '../../fixtures/screen.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';
import { heldVerdicts, inconclusiveVerdict, violatedVerdict } from '../../fixtures/verdicts.ts';

const model = (verdicts: readonly Verdict[] = heldVerdicts) =>
  reportModel(partitionRun({ operationsPerSecond: 20, verdicts }));

describe('annotations', () => {
  test('are errors for failed checks and warnings for inconclusive ones', () => {
    expect(annotations(model([violatedVerdict, inconclusiveVerdict]))).toBe(
      '::error title=partition%3A No acknowledged write is lost::2 of 4,812 acknowledged writes are missing at the end.%0A' +
        'The put of key-17 = v512 was acknowledged at revision 301 and is not in the final state. (and 1 more like this)\n' +
        '::warning title=partition%3A A new leader is elected in time::The partition did not bite: m1 still reached m2.\n',
    );
  });

  test('are empty if every check passed', () => {
    expect(annotations(model())).toBe('');
  });

  test('begin with the outcome if no check explains it', () => {
    const ended = (outcome: 'violated' | 'inconclusive', reasons: string[]) =>
      annotations(
        reportModel(
          runOf({
            events: [
              { type: 'verdict', t: 1, verdict: inconclusiveVerdict },
              { type: 'run.ended', t: 2, outcome, exitCode: 1, reasons },
            ],
          }),
        ),
      )
        .split('\n')
        .map((line) => line.split(' ')[0]);
    expect(ended('violated', ['m2 did not lead within 5 s'])).toEqual(['::error', '::warning', '']);
    expect(ended('inconclusive', [])).toEqual(['::warning', '']);
  });

  test('escape workflow commands in text from the cluster', () => {
    const text = 'x\n::set-output name=a::b\r100%, or: so';
    const forged = {
      ...violatedVerdict,
      title: text,
      summary: text,
      violations: [{ message: text }],
    };
    const lines = annotations(model([forged]))
      .trimEnd()
      .split('\n');
    expect(lines).toEqual([
      '::error title=partition%3A x␊%3A%3Aset-output name=a%3A%3Ab␍100%25%2C or%3A so::x␊::set-output name=a::b␍100%25, or: so%0Ax␊::set-output name=a::b␍100%25, or: so',
    ]);
  });
});

describe('stepSummary', () => {
  test('escapes Markdown in text from the cluster', () => {
    const title = '| <img src=x> [a](b) `c` *d* @e';
    const summary = stepSummary(model([{ ...inconclusiveVerdict, title }]));
    expect(summary).toContain(
      '| inconclusive | &#124; &#60;img src=x&#62; &#91;a&#93;(b) &#96;c&#96; &#42;d&#42; &#64;e |',
    );
  });
});

describe('githubReporter', () => {
  test('writes annotations and the summary in GitHub Actions', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'drill-github-'));
    const summaryPath = join(folder, 'summary.md');
    const { screen, text } = recordingScreen();
    const environment = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: summaryPath };
    await githubReporter({ screen, environment }).onEnd?.(
      partitionRun({ operationsPerSecond: 20, verdicts: [violatedVerdict] }),
      folder,
    );
    expect(text()).toMatch(/^::error title=/);
    expect(readFileSync(summaryPath, 'utf8')).toMatch(/^## drill partition: failed\n/);
    rmSync(folder, { recursive: true });
  });

  test('corrects the result if containers could not be removed', async () => {
    using folder = temporaryFolder();
    const summaryPath = join(folder.path, 'summary.md');
    const { screen, text } = recordingScreen();
    const environment = { GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: summaryPath };
    const reporter = githubReporter({ screen, environment });
    const verdict = { type: 'verdict', t: 1, verdict: inconclusiveVerdict } as const;
    const end = { type: 'run.ended', t: 2, outcome: 'inconclusive', exitCode: 2 } as const;
    const left = { ...end, outcome: 'unhealed', exitCode: 4 } as const;
    const events = [verdict, { ...end, reasons: [] }];
    writeFileSync(summaryPath, 'Earlier\n');
    await reporter.onEnd?.(runOf({ events }), folder.path);
    const corrected = runOf({ events: [...events, { ...left, reasons: ['m1 is left'] }] });
    await reporter.onCorrected?.(corrected, folder.path);
    expect(text()).toMatch(/^::warning .*\n::error .*m1 is left.*\n$/);
    expect(readFileSync(summaryPath, 'utf8')).toBe(
      `Earlier\n${stepSummary(reportModel(corrected))}`,
    );
  });

  test('does nothing elsewhere', async () => {
    const { screen, text } = recordingScreen();
    await githubReporter({ screen, environment: {} }).onEnd?.(
      partitionRun({ verdicts: [violatedVerdict] }),
      '.',
    );
    expect(text()).toBe('');
  });
});
