import { expect, test } from 'vitest';
import { elects } from '../../src/assertions/elects.ts';
import { exercised } from '../../src/assertions/exercised.ts';
import { recoversWithin } from '../../src/assertions/recovers-within.ts';
import { formatDuration } from '../../src/lib/duration.ts';
import { quantity } from '../../src/lib/format.ts';
import { annotations, stepSummary } from '../../src/report/formats/github.ts';
import { junitXml } from '../../src/report/formats/junit.ts';
import { runJsonOf } from '../../src/report/formats/run-json.ts';
import { resultLines } from '../../src/report/formats/terminal/result.ts';
import { reportModel } from '../../src/report/model.ts';
import { renderReport } from '../../src/report/page/render.ts';
import { end, gravestOf } from '../../src/run/outcome.ts';
import { partitionRun } from '../fixtures/recorded-run.ts';
import { inconclusiveVerdict, violatedVerdict } from '../fixtures/verdicts.ts';

const recorded = partitionRun({ verdicts: [] });
const judged = partitionRun({
  verdicts: [elects(), recoversWithin('10s'), exercised()].map((check) => check.judge(recorded)),
});
const model = reportModel(judged);
const json = runJsonOf(model);
const measured = json.verdicts.flatMap(({ measurements }) => measurements);
const layout = { columns: 2000, paint: (_: unknown, text: string) => text, verbose: false };
const formats = {
  terminal: resultLines(model, undefined, layout).join('\n'),
  page: renderReport(judged).replaceAll('\u00A0', ' ').replaceAll('&#34;', '"'),
  'run.json': JSON.stringify(json).replaceAll('\\"', '"'),
  JUnit: junitXml(model),
};

test('checks and reports measure the same outage and the same fault', () => {
  const valueOf = (sought: string) => measured.find(({ name }) => name === sought)?.value;
  const lengthOf = (span?: { startMs: number; endMs: number } | null) =>
    span ? span.endMs - span.startMs : undefined;
  expect(lengthOf(json.operations.longestWriteGap)).toBeCloseTo(valueOf('rto.cluster') ?? NaN, 2);
  expect(lengthOf(json.faults[0])).toBeCloseTo(valueOf('fault.lasted') ?? NaN, 2);
});

test.each(Object.entries(formats))('%s has the figures of the checks', (_, text) => {
  const [fault] = model.faults;
  const { longestWriteGap } = model.activity;
  const spans = [fault, longestWriteGap].flatMap((span) => span ?? []);
  expect(spans).toHaveLength(2);
  for (const { startMs, endMs } of spans) expect(text).toContain(formatDuration(endMs - startMs));
});

test.each(Object.entries(formats))('%s has the summary of every check', (_, text) => {
  for (const { summary } of json.verdicts) expect(text).toContain(summary);
});

test('the page has every measurement and limit of run.json', () => {
  for (const { label, value, unit } of measured)
    expect(formats.page).toContain(`${label} <b>${quantity(value, unit)}</b>`);
  for (const { bound, unit } of measured.filter((each) => 'bound' in each))
    expect(formats.page).toContain(`limit ${quantity(bound ?? NaN, unit)}`);
});

test.each(Object.entries({ ...formats, page: firstScreen(formats.page) }))(
  '%s has no duration that the checks did not measure',
  (_, text) => {
    const known = measured
      .filter(({ unit }) => unit === 'ms')
      .flatMap(({ value, bound = value }) => [value, bound].map(formatDuration));
    const told = text.match(/\b[\d.]+ m?s\b/g) ?? [];
    expect(told.length).toBeGreaterThan(3);
    expect(told.filter((duration) => !known.includes(duration))).toEqual([]);
  },
);

test.each([
  [violatedVerdict, [end('error', ['Docker is gone'])]],
  [violatedVerdict, [end('violated', ['No leader came'])]],
  [violatedVerdict, [end('unhealed', ['Rule A is left', 'Rule B is left'])]],
  [inconclusiveVerdict, [end('inconclusive', ['The fault had no effect'])]],
  [inconclusiveVerdict, [end('interrupted'), end('error', ['Docker is gone'])]],
] as const)('every report says why a run ended, beside its checks (%#)', (verdict, ends) => {
  const ended = gravestOf([
    ...ends,
    end(verdict.status === 'violated' ? 'violated' : 'inconclusive'),
  ]);
  const run = partitionRun({ operationsPerSecond: 20, verdicts: [verdict] });
  const whole = { ...run, events: [...run.events, { type: 'run.ended' as const, t: 1, ...ended }] };
  const shown = reportModel(whole);
  const texts = {
    terminal: resultLines(shown, undefined, layout).join('\n'),
    page: firstScreen(renderReport(whole)),
    JUnit: junitXml(shown),
    Markdown: stepSummary(shown),
    annotations: annotations(shown),
  };
  const silent = Object.entries(texts).filter(([, text]) =>
    ended.reasons.some((reason) => !text.includes(reason)),
  );
  expect(silent.map(([name]) => name)).toEqual([]);
});

function firstScreen(page: string): string {
  return page.slice(page.indexOf('<header'), page.indexOf('</header>')).replaceAll(/<[^>]*>/g, '');
}
