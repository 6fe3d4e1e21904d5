import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join, sep } from 'node:path';
import { fromHere } from '../../lib/from-here.ts';
import { isToken, newToken } from '../../lib/page-token.ts';
import { type Answer, pageAnswer, plainAnswer, servePages } from '../../lib/serve-pages.ts';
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
  const token = newToken();
  const server = await servePages(({ url = '/' }) => respond(url, folder, token), {
    address: '127.0.0.1',
    port,
  });
  return { ...server, url: `http://127.0.0.1:${server.port}/${token}/` };
}

async function respond(url: string, folder: string, token: string): Promise<Answer> {
  // The token is part of the path, so the relative links of stored reports keep it.
  const [, given = '', ...parts] = new URL(url, 'http://localhost').pathname.split('/');
  if (parts.length === 0 || !isToken(given, token))
    return plainAnswer(403, 'Open the address that `drill show` printed; it has a token.');
  const page = await pageFor(join(folder, decodeURIComponent(`/${parts.join('/')}`)), folder);
  return page === undefined ? plainAnswer(404, 'There is no such run.') : pageAnswer(page);
}

async function pageFor(path: string, folder: string): Promise<string | undefined> {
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
