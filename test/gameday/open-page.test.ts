/** @module-tag programs */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Day } from '../../src/gameday/day.ts';
import { liveFile, openPage } from '../../src/gameday/open-page.ts';
import type { Action } from '../../src/gameday/serve-day.ts';
import { inaccessible, openBrowser, unreadable } from '../fixtures/browser.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

let browser: Browser;
beforeAll(async () => {
  browser = await openBrowser();
});
afterAll(() => browser.close());

/** A day in its first stage, open in the browser. */
async function watchDay() {
  const day: Day = {
    plan: 'Lose the leader',
    startedAt: '2026-12-20T10:00:00.000Z',
    drillVersion: '1.0.0',
    state: 'running',
    roles: {},
    notices: [],
    stages: [{ title: 'Drill partition', state: 'running', startedMs: 0 }],
    hypothesis: [],
    notes: [],
    gaps: [],
  };
  const acted: Action[] = [];
  const stop = new AbortController();
  const stack = new AsyncDisposableStack();
  const { path: folder } = stack.use(temporaryFolder());
  const startMs = performance.now();
  const served = stack.use(
    await openPage({
      day,
      folder,
      port: 0,
      nowMs: () => performance.now() - startMs,
      heartbeat: () => undefined,
      stop: stop.signal,
      act(action) {
        acted.push(action);
        if (action.do === 'stop') stop.abort(`Stopped by ${action.by}`);
      },
      print: () => {},
    }),
  );
  const page = stack.use(await browser.newPage({ viewport: { width: 1000, height: 600 } }));
  page.on('dialog', (dialog) => void dialog.accept());
  await page.goto(JSON.parse(readFileSync(join(folder, liveFile), 'utf8')).url);
  return { day, page, acted, folder, served, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

const focused = (page: Page) => page.locator(':focus').innerText();

test('a click on Stop counts although the page changes during it, and the page says that the day stops', async () => {
  await using watched = await watchDay();
  const { day, page, acted } = watched;
  await page.getByRole('button', { name: 'Stop' }).hover();
  await page.mouse.down();
  day.stages = [{ title: 'Pause', expected: 'a long text '.repeat(30), state: 'running' }];
  await page.getByRole('button', { name: 'Continue' }).waitFor();
  await page.mouse.up();

  await page.getByRole('heading', { name: 'Stopping' }).waitFor();
  expect(acted).toEqual([{ do: 'stop', by: 'somebody' }]);
  expect(await page.locator('.headline').innerText()).toBe(
    'Stopped by somebody. Reverting faults …',
  );
  expect(await focused(page)).toBe('Stopping …');
});

test('an open table, the focus and a typed note survive updates', async () => {
  await using watched = await watchDay();
  const { day, page } = watched;
  await page.getByRole('textbox', { name: 'Note' }).fill('half a thought');
  await page.getByText('The day as a table').click();
  day.notes.push({ t: 1, kind: 'noticed', text: 'paged' });

  await page.getByRole('cell', { name: 'Noticed: paged' }).waitFor();
  expect(await focused(page)).toBe('The day as a table');
  expect(await page.getByRole('textbox', { name: 'Note' }).inputValue()).toBe('half a thought');
  await page.getByRole('button', { name: 'Add' }).click();
  await page.getByText('Added.').waitFor();
  expect(watched.acted).toEqual([{ do: 'note', kind: 'noticed', text: 'half a thought' }]);
  expect(await page.getByRole('textbox', { name: 'Note' }).inputValue()).toBe('');
});

test('without a connection the top of the page says so, also about a failed Stop, and figures are old', async () => {
  await using watched = await watchDay();
  const { page, acted } = watched;
  await page.context().setOffline(true);
  await page.getByRole('heading', { name: 'Disconnected' }).waitFor();
  await page.getByRole('button', { name: 'Stop' }).click();
  const failure = page.getByText('Stop failed');
  await failure.waitFor();
  expect(await page.getByRole('alert').allInnerTexts()).toEqual([
    'Stop failed, so faults may still be active. Try again, or press Ctrl-C where drill runs. No connection to drill.',
    expect.stringMatching(/^No connection to drill\. This page was last updated at \d/),
  ]);
  expect(await page.locator('.figures').ariaSnapshot()).toContain('Writes per second (old)');
  expect(await inaccessible(page)).toEqual([]);
  await page.getByRole('textbox', { name: 'Note' }).scrollIntoViewIfNeeded();
  expect(await failure.boundingBox()).toMatchObject({ y: 0 });

  await page.context().setOffline(false);
  await page.getByRole('heading', { name: 'Running' }).waitFor();
  expect(await page.getByRole('alert').allInnerTexts()).toEqual([
    expect.stringMatching(/^Stop failed/),
    '',
  ]);
  expect(await page.locator('.figures').ariaSnapshot()).not.toContain('(old)');
  expect(acted).toEqual([]);
});

test('a double tap adds one note', async () => {
  await using watched = await watchDay();
  const { page, acted } = watched;
  await page.getByRole('textbox', { name: 'Note' }).fill('paged');
  await page.evaluate(`for (const _ of [1, 2]) document.querySelector('.note button').click()`);
  await page.getByText('Added.').waitFor();
  await page.getByRole('button', { name: 'Stop' }).click();
  await page.getByRole('heading', { name: 'Stopping' }).waitFor();
  expect(acted.map((action) => action.do)).toEqual(['note', 'stop']);
});

test('a page that has missed the end says that the day may be over, and where its report is', async () => {
  await using watched = await watchDay();
  const { page, folder, served } = watched;
  const hint = page.getByText('The game day may be over');
  expect(await hint.isVisible()).toBe(false);
  await served[Symbol.asyncDispose]();
  await hint.waitFor();
  expect(await hint.innerText()).toContain(join(folder, 'report.html'));
});

test('the final page names the saved report, and has no link to the server that ends', async () => {
  await using watched = await watchDay();
  const { day, page, folder } = watched;
  day.stages = [{ title: 'Drill kill', state: 'passed', report: 'stages/kill/report.html' }];
  Object.assign(day, { state: 'passed', endedMs: 5000 });
  const hint = await page.getByText('The game day is over').innerText();
  expect(hint).toContain(join(folder, 'report.html'));
  expect(await page.getByRole('link').count()).toBe(0);
});

test('a phone shows whole words and numbers in all tables', async () => {
  await using watched = await watchDay();
  const { day, page } = watched;
  await page.setViewportSize({ width: 390, height: 800 });
  const text = 'The dashboard shows that the leader is unreachable, and EtcdNoLeader fires';
  day.stages = [{ title: 'Drill partition', expected: text, state: 'running' }];
  day.notes.push({ t: 14_250, kind: 'diagnosed', text, by: 'Alexandra' });
  await page.getByText('Alexandra').waitFor();
  expect(await unreadable(page, 'section > .scroll td')).toEqual([]);
});
