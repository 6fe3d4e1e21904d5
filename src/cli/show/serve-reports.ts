import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { type IncomingMessage, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join, sep } from 'node:path';
import { DrillError, codeOf, messageOf } from '../../lib/errors.ts';
import { fromHere } from '../../lib/from-here.ts';
import { drillVersion } from '../../lib/version.ts';
import { readRun } from '../../record/journal/read.ts';
import { renderList } from '../../report/live/list-page.ts';
import { renderRunning } from '../../report/live/running-page.ts';
import { renderReport } from '../../report/page/render.ts';
import { isRunning, listRuns } from './runs.ts';

interface ReportServer extends AsyncDisposable {
  readonly url: string;
}

/** Serves the reports in a folder on loopback. The pages of running drills are made on request. */
export async function serveReports(folder: string, port: number): Promise<ReportServer> {
  const server = createServer((request, response) => {
    const answer = (status: number, type: string, text: string): void => {
      response.writeHead(status, {
        'content-type': `${type}; charset=utf-8`,
        'cache-control': 'no-store',
        'x-content-type-options': 'nosniff',
      });
      response.end(text);
    };
    pageFor(request, folder).then(
      (page) =>
        page === undefined
          ? answer(404, 'text/plain', 'There is no such run.')
          : answer(200, 'text/html', page),
      (error: unknown) => answer(500, 'text/plain', messageOf(error)),
    );
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', (error) => reject(cannotListen(port, error)));
    server.listen(port, '127.0.0.1', resolve);
  });
  const { port: own } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${own}/`,
    [Symbol.asyncDispose]: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        server.closeAllConnections();
      }),
  };
}

const cannotListen = (port: number, error: Error): DrillError =>
  new DrillError(
    codeOf(error) === 'EADDRINUSE'
      ? `Port ${port} is in use. Choose another one with \`--port\`, or 0 for any.`
      : `Cannot listen on port ${port}: ${error.message}`,
    undefined,
    error,
  );

async function pageFor(
  { url = '/', headers: { host = '' } }: IncomingMessage,
  folder: string,
): Promise<string | undefined> {
  // A web page that resolves its own name to 127.0.0.1 must not read the reports.
  if (!/^(127\.0\.0\.1|localhost)(:\d+)?$/.test(host)) return undefined;
  const path = join(folder, decodeURIComponent(new URL(url, 'http://localhost').pathname));
  if (!`${path}${sep}`.startsWith(`${folder}${sep}`)) return undefined;
  if (path === `${folder}${sep}`)
    return cached(folder, async () =>
      renderList(fromHere(folder), await listRuns(folder), drillVersion),
    );
  const place = path.replace(/[/\\](report\.html)?$/, '');
  if (isRunning(place)) return cached(place, async () => renderRunning(await readRun(place)));
  const report = join(place, 'report.html');
  if (existsSync(report)) return readFile(report, 'utf8');
  if (existsSync(join(place, 'journal.jsonl'))) return renderReport(await readRun(place));
  return existsSync(join(place, 'run.json'))
    ? 'Only the result of this run was kept, in run.json: it has no report.'
    : undefined;
}

/** The latest page of each folder that changes. */
const pages = new Map<string, { readonly text: Promise<string>; freshUntil: number }>();
/** A page is made again after this many times what it took, because the drill needs the processor. */
const restFactor = 10;

function cached(folder: string, make: () => Promise<string>): Promise<string> {
  const known = pages.get(folder);
  if (known !== undefined && performance.now() < known.freshUntil) return known.text;
  const since = performance.now();
  const page = { text: make(), freshUntil: Infinity };
  pages.set(folder, page);
  const rest = (): void => {
    page.freshUntil = performance.now() + restFactor * (performance.now() - since);
  };
  page.text.then(rest, () => pages.delete(folder));
  return page.text;
}
