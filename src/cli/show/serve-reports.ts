import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { fromHere } from '../../lib/from-here.ts';
import { isToken, newToken } from '../../lib/page-token.ts';
import { type PageResponse, pageAnswer, plainAnswer, servePages } from '../../lib/serve-pages.ts';
import { drillVersion } from '../../lib/version.ts';
import { readRun } from '../../record/journal/read.ts';
import { renderList } from '../../report/live/list-page.ts';
import { renderRunning } from '../../report/live/running-page.ts';
import { isIn } from '../../report/matrix/earlier-results.ts';
import { outcomeOf } from '../../report/model/outcome.ts';
import { withNavigation } from '../../report/page/html.ts';
import { renderReport } from '../../report/page/render.ts';
import { mergedResultsOf } from './merged-results.ts';
import { isRecording, listRuns, pathOf } from './runs.ts';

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

async function respond(url: string, folder: string, token: string): Promise<PageResponse> {
  // The token is part of the path, so the relative links of stored reports keep it.
  const [, given = '', ...parts] = new URL(url, 'http://localhost').pathname.split('/');
  if (parts.length === 0 || !isToken(given, token))
    return plainAnswer(403, 'Open the address that `drill show` printed; it has a token.');
  const path = decodeURIComponent(parts.join('/'));
  if (path === '') return pageAnswer(await cached(`list ${folder}`, () => listOf(folder)));
  const place = resolve('/', path.replace(/\/report\.html$/, ''));
  // The search is slow, and a merged result links only to finished reports.
  const merged = existsSync(join(place, 'report.html')) ? mergedResultsOf(place, folder) : [];
  const page = isIn(folder, place) || merged.length > 0 ? await pageOf(place) : undefined;
  if (page === undefined) return plainAnswer(404, 'There is no such run.');
  const links = merged.map((each) => ({ href: `/${token}${pathOf(each)}`, text: fromHere(each) }));
  return pageAnswer(withNavigation(page, [{ href: `/${token}/`, text: 'All runs' }, ...links]));
}

const listOf = async (folder: string): Promise<string> =>
  renderList(fromHere(folder), await listRuns(folder), drillVersion);

async function pageOf(place: string): Promise<string | undefined> {
  const report = join(place, 'report.html');
  if (existsSync(report)) return readFile(report, 'utf8');
  if (existsSync(join(place, 'journal.jsonl'))) return cached(place, () => fromJournal(place));
  return existsSync(join(place, 'run.json'))
    ? 'Only the result of this run was kept, in run.json: it has no report.'
    : undefined;
}

async function fromJournal(place: string): Promise<string> {
  const run = await readRun(place);
  const isRunning = outcomeOf(run).kind === 'died' && (await isRecording(place, run));
  return isRunning ? renderRunning(run) : renderReport(run);
}

/** The latest page of each folder that changes. */
const pages = new Map<string, { readonly text: Promise<string>; freshUntil: number }>();
/** A page is made again after this many times what it took, because the drill needs the processor. */
const restFactor = 10;

function cached(key: string, make: () => Promise<string>): Promise<string> {
  const known = pages.get(key);
  if (known !== undefined && performance.now() < known.freshUntil) return known.text;
  const since = performance.now();
  const page = { text: make(), freshUntil: Infinity };
  pages.set(key, page);
  const rest = (): void => {
    page.freshUntil = performance.now() + restFactor * (performance.now() - since);
  };
  page.text.then(rest, () => pages.delete(key));
  return page.text;
}
