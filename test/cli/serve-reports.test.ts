/** @module-tag programs */
import { appendFileSync, cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { serveReports } from '../../src/cli/show/serve-reports.ts';
import { openBrowser } from '../fixtures/browser.ts';
import { drillHere } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

let folder: string;
let browser: Browser;
let server: Awaited<ReturnType<typeof serveReports>>;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'drill-show-'));
  cpSync('reports/sample', join(folder, 'sample'), { recursive: true });
  browser = await openBrowser();
  server = await serveReports(folder, 0);
});
afterAll(async () => {
  await server[Symbol.asyncDispose]();
  await browser.close();
  rmSync(folder, { recursive: true });
});

/** Sends a path below the folder as it is. */
const get = (path: string, base = new URL(server.url).pathname + folder.slice(1)) =>
  new Promise<{ status: number | undefined; body: string }>((resolve, reject) => {
    const { hostname, port } = new URL(server.url);
    request({ hostname, port, path: base + path }, (response) => {
      text(response).then((body) => resolve({ status: response.statusCode, body }), reject);
    })
      .on('error', reject)
      .end();
  });

test('serves nothing without the token in its address', async () => {
  expect(server.url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/[\da-f]{32}\/$/);
  for (const base of ['', `/${'0'.repeat(32)}`])
    for (const path of ['/', '/sample/report.html', `${folder}/sample/report.html`])
      expect(await get(path, base), base + path).toEqual({
        status: 403,
        body: 'Open the address that `drill show` printed; it has a token.',
      });
});

test('serves only reports, and only from its folder', async () => {
  expect((await get('/sample/report.html')).status).toBe(200);
  for (const path of ['/..%2F..%2Fetc/passwd', '/sample/journal.jsonl', '/nowhere/'])
    expect((await get(path)).status, path).toBe(404);
});

test('names the flag for another port if its port is in use', async () => {
  const port = Number(new URL(server.url).port);
  await expect(serveReports(folder, port)).rejects.toThrow(
    `Cannot listen on 127.0.0.1:${port}: the port is in use. Choose another one with \`--port\`, or 0 for any.`,
  );
});

test('the page of a running drill shows its state, and becomes the finished report', async () => {
  const live = join(folder, 'live');
  cpSync('reports/sample', live, { recursive: true });
  for (const file of ['run.json', 'report.html']) rmSync(join(live, file));
  const events = readFileSync(join(live, 'journal.jsonl'), 'utf8').split('\n');
  // Its process runs, however long the journal is silent.
  events[0] = JSON.stringify({ ...JSON.parse(events[0] ?? ''), pid: process.ppid });
  const until = events.findIndex((line) => line.includes('"fault.proved"'));
  writeFileSync(join(live, 'journal.jsonl'), `${events.slice(0, until + 1).join('\n')}\n`);

  const page = await browser.newPage();
  await page.goto(server.url);
  await page
    .getByRole('row', { name: /Running live/ })
    .getByRole('link')
    .click();
  expect(await page.locator('h1').textContent()).toContain('Running');
  expect(await page.locator('.headline').textContent()).toMatch(/^\s*Cut off m\d/);
  expect(await page.locator('.card .verdict').allInnerTexts()).toEqual(['✓ verified', '▸ active']);

  const table = page.locator('details').first();
  await table.locator('summary').click();
  await table.getByRole('region').focus();
  const elapsed = await page.locator('.figures .value').first().innerText();
  appendFileSync(
    join(live, 'journal.jsonl'),
    `${events.slice(until + 1, until + 40).join('\n')}\n`,
  );
  await page.locator('.figures .value').first().filter({ hasNotText: elapsed }).waitFor();
  expect(await table.locator(':focus').isVisible()).toBe(true);

  cpSync('reports/sample', live, { recursive: true });
  await page.getByText('Passed').first().waitFor();
  expect(await page.title()).toBe('Passed: partition');
  await page.close();
});

test('a merged result opens its runs in other folders, and they link back', async () => {
  using other = temporaryFolder();
  for (const name of ['named #1', 'not named'])
    cpSync('reports/sample', join(other.path, name), { recursive: true });
  const output = join(folder, 'merged');
  await drillHere(['merge', join(other.path, 'named #1'), '--output', output]);

  await using page = await browser.newPage();
  await page.goto(server.url);
  await page.getByRole('link', { name: 'merged' }).click();
  await page.locator('.matrix td a').click();
  expect(await page.title()).toBe('Passed: partition');
  await page.getByRole('navigation').getByRole('link', { name: 'merged' }).click();
  expect(await page.title()).toBe('Passed: 1 cell: 1 passed.');
  await page.getByRole('link', { name: '← All runs' }).click();
  expect(page.url()).toBe(server.url);
  const unnamed = await fetch(`${server.url}${other.path.slice(1)}/not named/report.html`);
  expect(unnamed.status).toBe(404);
});

test('says why a run has no report', async () => {
  cpSync('reports/sample/run.json', join(folder, 'kept', 'run.json'));
  expect((await get('/kept/')).body).toContain('Only the result of this run was kept');
});
