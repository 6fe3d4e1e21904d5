/** @module-tag programs */
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { visible } from '../../../src/lib/format.ts';
import { renderReport } from '../../../src/report/page/render.ts';
import { inaccessible, openBrowser, openReport, unreadable } from '../../fixtures/browser.ts';
import { hostile, hostileRun } from '../../fixtures/hostile-run.ts';
import { partitionRun } from '../../fixtures/recorded-run.ts';
import { recoveryEvents } from '../../fixtures/recovery-events.ts';
import { runOf } from '../../fixtures/run-builder.ts';
import { heldVerdicts, inconclusiveVerdict, violatedVerdict } from '../../fixtures/verdicts.ts';

/** Later rows have the same structure. Skipping them saves half a minute per report. */
const laterRows = 'tbody tr:nth-child(n + 3)';

// A browser can take seconds on a busy machine.
vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 });

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

const held = partitionRun();
const twoCauses = {
  ...violatedVerdict,
  violations: [...violatedVerdict.violations, { message: 'm2 and m3 have different hashes.' }],
};
const violated = partitionRun({ verdicts: [twoCauses, ...heldVerdicts] });

describe.each(['light', 'dark'] as const)('in %s mode', (colorScheme) => {
  const shape = { steadyMs: 1500, holdMs: 2000, recoverMs: 1000 };
  const short = partitionRun(shape);
  const runs = {
    held: short,
    violated: partitionRun({ ...shape, verdicts: [violatedVerdict, ...heldVerdicts] }),
    inconclusive: partitionRun({ ...shape, verdicts: [inconclusiveVerdict] }),
    dead: { ...short, events: short.events.filter((event) => event.t < 4000) },
  };

  test('a report with all tables open is accessible', async () => {
    await using opened = await openReport(browser, renderReport(runs.violated), { colorScheme });
    const { page } = opened;
    await page.evaluate(`document.querySelectorAll('details').forEach((one) => (one.open = true))`);
    // Dark mode differs only in its colours.
    const rules = colorScheme === 'dark' ? { runOnly: 'color-contrast' } : {};
    expect(await inaccessible(page, rules, laterRows)).toEqual([]);
  });

  test.each(Object.entries(runs))(
    'a run that is %s sends no requests and logs no errors',
    async (_, run) => {
      await using opened = await openReport(browser, renderReport(run), { colorScheme });
      expect(opened.complaints).toEqual([]);
      expect(opened.requests).toEqual([]);
    },
  );
});

test.each([320, 390, 768, 1280])('fits a screen of %d pixels', async (width) => {
  const report = renderReport(partitionRun({ members: 7 }));
  await using opened = await openReport(browser, report, { viewport: { width, height: 800 } });
  expect(await opened.page.evaluate('document.documentElement.scrollWidth')).toBe(width);
});

test('a phone shows how long each phase of a recovery took', async () => {
  const phase = ['Move the old data aside, and the restored data into its place', 0, 1250] as const;
  const report = renderReport(runOf({ events: recoveryEvents('Restore', 0, [phase]) }));
  await using opened = await openReport(browser, report, { viewport: { width: 360, height: 800 } });
  expect(await opened.page.locator('.phases').innerText()).toContain('1.25 s');
  expect(await unreadable(opened.page, '.phases :is(th, td)')).toEqual([]);
});

test('print is dark on white even in dark mode, and each chart has a time axis', async () => {
  await using opened = await openReport(browser, renderReport(held), { colorScheme: 'dark' });
  const { page } = opened;
  expect(await page.locator('.chart .axis:visible').count()).toBe(0);
  await page.emulateMedia({ media: 'print' });
  expect(await page.evaluate('getComputedStyle(document.body).color')).toBe('rgb(22, 25, 29)');
  expect(await page.locator('.axis:visible').count()).toBe(await page.locator('.chart').count());
});

test('a failed check and the headline link to a chart of the proof', async () => {
  await using opened = await openReport(browser, renderReport(violated), {
    javaScriptEnabled: false,
  });
  const { page } = opened;
  await page.locator('.violations a').first().click();
  await page.waitForURL(/#proof-1-1$/);
  expect(await page.locator('#proof-1-1 .interval.proves').count()).toBe(2);
  expect(await page.locator('#proof-1-1 .precedence').count()).toBeLessThanOrEqual(1);
  expect(await page.locator('#proof-1-1 table.proof tbody tr').count()).toBe(2);
  // The second violation names no operations, so the chart shows the members instead.
  expect(await page.locator('#proof-1-2 .moments .leader').count()).toBeGreaterThan(0);
  expect(await page.locator('#proof-1-2 .fault-band').count()).toBe(1);
  expect(await page.locator('.hero a').getAttribute('href')).toBe('#proof-1-1');
});

test('only the first proof is open, and a link opens another one', async () => {
  await using opened = await openReport(browser, renderReport(violated), {
    javaScriptEnabled: false,
  });
  const { page } = opened;
  const shown = () => Promise.all([1, 2].map((nth) => page.locator(`#proof-1-${nth}`).isVisible()));
  expect(await shown()).toEqual([true, false]);
  await page.locator('.violations a').nth(1).click();
  await page.locator('#proof-1-2').waitFor();
  expect(await shown()).toEqual([true, true]);
});

describe('without JavaScript', () => {
  test('shows all content and tables, and no controls that need it', async () => {
    await using opened = await openReport(browser, renderReport(violated), {
      javaScriptEnabled: false,
    });
    const { page, complaints } = opened;
    expect(await page.locator('h1').innerText()).toContain('Failed');
    expect(await page.locator('.violations').innerText()).toContain(
      'put of key-17 = v512 was acknowledged at revision 301 and is not in the final state. (and 1 more like this)',
    );
    await page.locator('#latency summary').click();
    expect(await page.locator('#latency td').first().isVisible()).toBe(true);
    expect(await page.locator('button').isVisible()).toBe(false);
    expect(await page.locator('[tabindex="0"]:not(.scroll)').count()).toBe(0);
    expect(complaints).toEqual([]);
  });
});

describe('with the keyboard', () => {
  test('every chart and table can be focused, with a visible outline', async () => {
    await using opened = await openReport(browser, renderReport(held));
    const { page } = opened;
    const reached = new Set<string>();
    for (let presses = 0; presses < 60; presses += 1) {
      await page.keyboard.press('Tab');
      const focused = await focusedElement(page);
      if (focused.name === 'BODY') break;
      expect(focused.outlinePx).toBeGreaterThan(0);
      reached.add(focused.name);
    }
    for (const chart of [
      'steps',
      'leaders',
      'member-operations',
      'throughput',
      'latency',
      'errors',
    ]) {
      expect(reached).toContain(`DIV in ${chart}`);
      expect(reached).toContain(`SUMMARY in ${chart}`);
    }
    expect(reached).toContain('BUTTON in hero');
  });

  test('arrow keys move one crosshair over all charts, with an announcement', async () => {
    await using opened = await openReport(browser, renderReport(held));
    const { page } = opened;
    await page.locator('#throughput .frame').focus();
    await page.keyboard.press('Home');
    for (let presses = 0; presses < 10; presses += 1) await page.keyboard.press('Shift+ArrowRight');
    expect(await page.locator('.crosshair:visible').count()).toBe(
      await page.locator('.chart').count(),
    );
    expect(await page.locator('#moment').textContent()).toMatch(
      /^11\.0 s · ok\/s [\d,]+ · unknown\/s/,
    );
    expect(await page.locator('#leaders .readout').textContent()).toContain('m3 leader term 3');
    await page.keyboard.press('Escape');
    expect(await page.locator('.crosshair:visible').count()).toBe(0);
  });
});

test('the pointer moves the same crosshair, and the command can be copied', async () => {
  await using opened = await openReport(browser, renderReport(held), {
    permissions: ['clipboard-read', 'clipboard-write'],
  });
  const { page } = opened;
  await page.locator('#latency .plot').hover();
  expect(await page.locator('#latency .readout').textContent()).toMatch(/p50 [\d.]+ ms · p99/);
  await page.locator('button').click();
  await page.getByText('Copied', { exact: true }).waitFor();
  expect(await page.evaluate('navigator.clipboard.readText()')).toBe(
    'drill run partition --members 3 --etcd go:3.7.3 --seed 42',
  );
});

test('shows malicious keys, values, names and messages as text', async () => {
  const run = hostileRun(violated);
  await using opened = await openReport(browser, renderReport(run));
  const { page, complaints, requests } = opened;
  await page.locator('#leaders .frame').focus();
  await page.keyboard.press('End');
  const found = await page.evaluate<{ text: string }>(`({
    hacked: 'hacked' in globalThis,
    images: document.images.length,
    scripts: document.scripts.length,
    text: document.documentElement.textContent,
  })`);
  expect(found).toMatchObject({ hacked: false, images: 0, scripts: 1 });
  for (const field of [
    'm1',
    'partition',
    'key-17',
    'v513',
    'etcdserver: no leader',
    'isolate m1',
    'go:3.7.3',
  ]) {
    expect(found.text).toContain(field);
  }
  expect(found.text.split(visible(hostile)).length).toBeGreaterThan(150);
  // oxlint-disable-next-line no-control-regex -- what must have been made visible
  expect(found.text).not.toMatch(/[\u0000\u001B\u202E]/);
  expect(complaints).toEqual([]);
  expect(requests).toEqual([]);
});

function focusedElement(page: Page): Promise<{ name: string; outlinePx: number }> {
  return page.evaluate(`(() => {
    const element = document.activeElement ?? document.body;
    const place = element.closest('figure')?.id ?? element.closest('.hero, section')?.className;
    const name = element === document.body ? 'BODY' : element.tagName + ' in ' + place?.split(' ')[0];
    return { name, outlinePx: Number.parseFloat(getComputedStyle(element).outlineWidth) };
  })()`);
}
