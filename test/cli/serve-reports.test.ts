import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:http';
import { text } from 'node:stream/consumers';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Browser } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { serveReports } from '../../src/cli/show/serve-reports.ts';
import { openBrowser } from '../fixtures/browser.ts';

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

/** Sends the path and the Host header as they are. */
const get = (path: string, host = 'localhost') =>
  new Promise<{ status: number | undefined; body: string }>((resolve, reject) => {
    const { port } = new URL(server.url);
    request({ port, path, headers: { host } }, (response) => {
      text(response).then((body) => resolve({ status: response.statusCode, body }), reject);
    })
      .on('error', reject)
      .end();
  });

test('serves only reports, only from its folder, and only under its own name', async () => {
  expect((await get('/sample/report.html')).status).toBe(200);
  for (const path of [
    '/../../etc/passwd',
    '/%2e%2e/%2e%2e/etc/passwd',
    '/sample/journal.jsonl',
    '/nowhere/',
  ])
    expect((await get(path)).status, path).toBe(404);
  expect((await get('/', 'evil.example')).status).toBe(404);
});

test('the page of a running drill shows its state, and becomes the finished report', async () => {
  const live = join(folder, 'live');
  cpSync('reports/sample', live, { recursive: true });
  for (const file of ['run.json', 'report.html']) rmSync(join(live, file));
  const events = readFileSync(join(live, 'journal.jsonl'), 'utf8').split('\n');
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

  cpSync('reports/sample', live, { recursive: true });
  await page.getByText('Passed').first().waitFor();
  expect(await page.title()).toBe('Passed: partition');
  await page.close();
});

test('says why a run has no report', async () => {
  cpSync('reports/sample/run.json', join(folder, 'kept', 'run.json'));
  expect((await get('/kept/')).body).toContain('Only the result of this run was kept');
});
