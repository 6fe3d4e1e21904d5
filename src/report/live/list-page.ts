import { cutText, instant } from '../../lib/format.ts';
import type { Look } from '../looks.ts';
import { document, html, stackingTable } from '../page/html.ts';

export interface ListedRun {
  /** Path of its page on the server. */
  readonly href: string;
  readonly name: string;
  readonly startedAt: string;
  readonly look: Look;
  readonly finding: string;
}

const mostCharacters = 140;

/** All results in a folder, newest first. */
export function renderList(
  folder: string,
  runs: readonly ListedRun[],
  drillVersion: string,
): string {
  const rows = runs.map(({ href, name, startedAt, look: { word, mark, tone }, finding }) => [
    html`<span class="verdict ${tone}"><span aria-hidden="true">${mark}</span> ${word}</span>`,
    html`<a href="${href}">${name}</a>`,
    cutText(finding, mostCharacters),
    instant(startedAt),
  ]);
  return document({
    title: `drill: ${folder}`,
    drillVersion,
    scripts: ['live.js'],
    isLive: true,
    main: html`<section>
      <h2>Runs in ${folder}</h2>
      ${
        runs.length === 0
          ? html`<p class="empty">No run yet. Start one with <code>drill run partition</code>.</p>`
          : stackingTable('Runs', 'runs', ['Result', 'Run', 'Finding', 'Time'], rows)
      }
    </section>`,
    footer: html`drill ${drillVersion}`,
  });
}
