/** @module-tag programs */
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { conclude, type JsonObject, measurement } from '../../../src/assertions/assertion.ts';
import { survivesPowerCuts } from '../../../src/assertions/survives-power-cuts.ts';
import type { JournalEvent } from '../../../src/record/journal/events.ts';
import { reportModel } from '../../../src/report/model.ts';
import { renderReport } from '../../../src/report/page/render.ts';
import { inaccessible, openBrowser, openReport } from '../../fixtures/browser.ts';
import { runOf } from '../../fixtures/run-builder.ts';

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

const cut = (atMs: number, data: JsonObject): JournalEvent => ({
  type: 'observation',
  t: 9000,
  name: 'power-cut',
  data: { atMs, revision: 900, ...data },
});
const losing = (atMs: number, length: number): JournalEvent =>
  cut(atMs, {
    reached: 900 - length,
    lost: Array.from({ length }, (_, nth) => 900 - nth).join(' '),
  });
const panic = 'm2 exited: panic: freepages: failed to get all reachable pages';
const cuts = [
  losing(1000, 11),
  losing(2000, 48),
  cut(3000, { failure: panic, copy: [{ name: 'm1' }, { name: 'm2', problem: panic }] }),
  cut(4000, { reached: 900 }),
];

/** A run with these cuts whose own cluster lost writes, too. */
function runLosing(writes: number) {
  const durable = conclude(
    { name: 'durable' },
    {
      violations: ['A write is lost'],
      consequence: `${writes} acknowledged writes were lost`,
      measurements: [measurement('rpo.writes', 'RPO', writes, 'count', 0)],
    },
  );
  const verdicts = [durable, survivesPowerCuts().judge(runOf({ events: cuts }))].map(
    (verdict): JournalEvent => ({ type: 'verdict', t: 9500, verdict }),
  );
  const end: JournalEvent = {
    type: 'run.ended',
    t: 9600,
    outcome: 'violated',
    exitCode: 1,
    reasons: [],
  };
  return runOf({ events: [...cuts, ...verdicts, end] });
}

test.for([
  [
    11,
    '59 acknowledged writes were lost in power cuts 1 and 2; the cluster did not start after power cut 3; 1 more check failed. 4 power cuts were simulated. 11 acknowledged writes were lost.',
  ],
  [
    70,
    '70 acknowledged writes were lost; 1 more check failed. 4 power cuts were simulated. Power cuts lost 59 acknowledged writes.',
  ],
] as const)(
  'the headline has the total of all cuts, beside %i other lost writes',
  ([lost, text]) => {
    const { headline, keyFigures } = reportModel(runLosing(lost));
    expect(headline).toBe(text);
    expect(keyFigures[0]).toMatchObject({
      label: 'Acknowledged writes lost in power cuts',
      value: 59,
      missedBound: true,
    });
  },
);

test('the report lists every cut, and shows the members of a copy that did not start', async () => {
  await using opened = await openReport(browser, renderReport(runLosing(11)));
  const { page } = opened;
  const listed = page.getByRole('region', { name: 'Power cuts', exact: true });
  expect(await listed.locator('.verdict').allInnerTexts()).toEqual([
    '11 writes lost',
    '48 writes lost',
    'did not start',
    'same data',
  ]);
  await page.getByRole('link', { name: 'See the evidence' }).first().click();
  const proof = page.locator('.card:target');
  expect(await proof.locator('td').allInnerTexts()).toEqual(['m1', 'answered', 'm2', panic]);
  expect(await proof.locator('svg').count()).toBe(0);
  expect(await inaccessible(page)).toEqual([]);
});
