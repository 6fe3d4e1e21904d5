/** @module-tag programs */
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { comparisonOf } from '../../../src/report/matrix/comparison.ts';
import { matrixOf } from '../../../src/report/matrix/matrix.ts';
import { renderMatrix } from '../../../src/report/matrix/page.ts';
import { inaccessible, openBrowser, openReport, unreadable } from '../../fixtures/browser.ts';
import { hostile } from '../../fixtures/hostile-run.ts';
import { resultOf, verdictOf } from '../../fixtures/results.ts';

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

const election = (value: number) =>
  verdictOf('elects', 'held', [
    { name: 'election.time', label: 'Time to elect', value, unit: 'ms' },
  ]);
const runs = ['kill', 'pause'].flatMap((drill) =>
  ['3.6.16', '3.7.3'].flatMap((etcd) =>
    [3, 5].map((members) => {
      const cell = `${drill} members=${members} etcd=${etcd}`;
      if (cell !== 'kill members=5 etcd=3.7.3')
        return resultOf(cell, { verdicts: [election(900)] });
      const verdicts = [{ ...verdictOf('durable', 'violated'), summary: hostile }];
      return resultOf(cell, { outcome: 'violated', verdicts, headline: hostile, command: hostile });
    }),
  ),
);
const matrix = matrixOf({
  planned: new Map([['oom members=3 etcd=3.7.3', new Set([1])]]),
  runs,
  isWhole: true,
  comparison: comparisonOf(runs, '3.6.16', '3.7.3'),
});
const page = renderMatrix(matrix, '0.1.0', ({ json }) => `${json.run}/report.html`);

test.each(['light', 'dark'] as const)(
  'the merged page works from a file (%s)',
  async (colorScheme) => {
    await using opened = await openReport(browser, page, { colorScheme });
    expect(await inaccessible(opened.page)).toEqual([]);
    expect(opened.complaints).toEqual([]);
    expect(opened.requests).toEqual([]);
    expect(await opened.page.evaluate('window.hacked')).toBeUndefined();
  },
);

test('shows what changed between versions', async () => {
  await using opened = await openReport(browser, page);
  expect(await opened.page.locator('.changes').textContent()).toContain(
    'kill, 5 members: passed with etcd 3.6.16, failed with 3.7.3',
  );
});

test('what changed follows the releases, not their names', () => {
  const on = (etcd: string, release: string, outcome: 'held' | 'violated') => {
    const { versions } = resultOf('').json;
    return resultOf(`kill members=3 etcd=${etcd}`, {
      outcome,
      versions: { ...versions, etcd: release },
    });
  };
  const merged = matrixOf({
    planned: new Map([['pause members=3 etcd=dir:./bin', new Set([1])]]),
    runs: [
      on('3.10.0', '3.10.0', 'held'),
      on('3.5.16', '3.5.16', 'held'),
      on('go:3.6.16', '3.6.16', 'held'),
      on('deb:bookworm', '3.4.23', 'violated'),
    ],
    isWhole: true,
  });
  expect(merged.cells.map(({ etcd }) => etcd)).toEqual([
    'deb:bookworm',
    '3.5.16',
    'go:3.6.16',
    '3.10.0',
    'dir:./bin',
  ]);
  expect(renderMatrix(merged, '0.1.0', () => undefined)).toContain(
    '<li>kill, 3 members: failed with etcd 3.4.23 (deb:bookworm), passed with 3.5.16</li>',
  );
});

test('a phone shows all figures of a comparison', async () => {
  await using opened = await openReport(browser, page, { viewport: { width: 390, height: 800 } });
  expect(await opened.page.locator('.comparison td').count()).toBeGreaterThan(0);
  expect(await unreadable(opened.page, '.comparison td')).toEqual([]);
});

test('arrow keys move between the results', async () => {
  await using opened = await openReport(browser, page);
  const focused = () => opened.page.evaluate('document.activeElement.getAttribute("aria-label")');
  await opened.page.locator('.matrix td a').first().focus();
  expect(await focused()).toBe('Passed: kill members=3 etcd=3.6.16');
  await opened.page.keyboard.press('ArrowRight');
  expect(await focused()).toBe('Passed: kill members=5 etcd=3.6.16');
  await opened.page.keyboard.press('ArrowDown');
  expect(await focused()).toBe('Passed: pause members=5 etcd=3.6.16');
});

test.for([
  [{}, 'up to 7 writes lost'],
  [{ isLowerBound: true }, 'at least 7 writes lost'],
] as const)('a cell shows the most writes that any of its runs lost: %j', ([about, text]) => {
  const restores = [0, 7, 0].map((value, seed) => {
    const lost = { name: 'rpo.writes', label: 'Lost', value, unit: 'count', ...about } as const;
    const verdicts = [verdictOf('durable', 'held', [lost])];
    return resultOf('snapshot-restore members=3 etcd=3.7.3', { seed, verdicts });
  });
  const merged = matrixOf({ planned: new Map(), runs: restores, isWhole: true });
  expect(renderMatrix(merged, '0.1.0', () => undefined)).toContain(text);
});
