/** @module-tag programs */
import { expect, test } from 'vitest';
import { renderExplanation } from '../../src/explain/page.ts';
import { inaccessible, openBrowser, openReport } from '../fixtures/browser.ts';
import { explained, recorded } from './recorded.ts';

test(
  'the page has a lane for each member, is accessible, and fits a phone',
  { timeout: 60_000 },
  async () => {
    const html = renderExplanation(await explained(recorded('damaged-log')));
    await using browser = await openBrowser();
    await using opened = await openReport(browser, html, { viewport: { width: 360, height: 700 } });
    const { page, complaints, requests } = opened;
    expect(await page.locator('#timeline .gutter title').allTextContents()).toEqual([
      'm1',
      'm2',
      'm3',
    ]);
    expect(await page.locator('.incident h2').count()).toBe(2);
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360);
    expect(await inaccessible(page)).toEqual([]);
    expect({ complaints, requests }).toEqual({ complaints: [], requests: [] });
  },
);
