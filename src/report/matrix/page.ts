import { listed } from '../../lib/listed.ts';
import { amount, cutText, duration, instant } from '../../lib/format.ts';
import { sortedChecks } from '../model/checks.ts';
import { document, html, type Safe, list, row, scrolling, table } from '../page/html.ts';
import { assertionsSection } from '../page/sections/assertions.ts';
import { seriesOf } from './comparison.ts';
import { comparisonSection, releasesSection } from './figure-sections.ts';
import { type Matrix, type MatrixCell, lookOf } from './matrix.ts';
import type { RunResult } from './results.ts';
import { lookOfRun } from './run-status.ts';
import { withRelease } from './version-order.ts';

const mostCharacters = 90;

/** Returns the path from the page to the report of a run; undefined if the run has no report. */
type Link = (run: RunResult) => string | undefined;

/** The merged result as one HTML file: the matrix, what changed, then what did not pass and why. */
export function renderMatrix(matrix: Matrix, drillVersion: string, link: Link): string {
  const { cells } = matrix;
  const open = cells.filter(({ status, isExpected }) => status !== 'held' && !isExpected);
  return document({
    title: `${lookOf(matrix).word}: ${matrix.headline}`,
    drillVersion,
    styles: ['matrix', 'comparison'],
    scripts: ['grid.js'],
    main: html`${hero(matrix)} ${matrix.comparison ? comparisonSection(matrix.comparison) : null}
      <section>
        <h2>Results</h2>
        ${scrolling('Results', matrixTable(cells, link))}
      </section>
      ${changes(cells)}
      ${matrix.releases ? releasesSection(matrix.releases, new Set(cells.map(({ id }) => seriesOf(id)))) : null}
      ${
        open.length === 0
          ? null
          : html`<section>
              <h2>Not passed</h2>
              ${open.map((cell) => failure(cell, link))}
            </section>`
      }
      ${allRuns(cells, link)}`,
    footer: html`Created by drill ${drillVersion}.`,
  });
}

function hero(matrix: Matrix): Safe {
  const look = lookOf(matrix);
  const runs = matrix.cells.flatMap((cell) => cell.runs).map(({ json }) => json);
  const machines = new Set(runs.flatMap(({ machine }) => machine ?? []));
  const [first] = runs.map(({ startedAt }) => startedAt).toSorted();
  const facts = [
    ...(first === undefined ? [] : [instant(first)]),
    amount(runs.length, 'run'),
    ...(machines.size > 2 ? [`${machines.size} kinds of machines`] : machines),
  ];
  return html`<header class="hero ${look.tone}">
    <p class="eyebrow">${facts.map((fact) => html`<span>${fact}</span>`)}</p>
    <h1><span class="mark" aria-hidden="true">${look.mark}</span>${look.word}</h1>
    <p class="headline">${subjectOf(matrix.cells)}${matrix.headline}</p>
    ${list('reasons', [...matrix.problems, ...matrix.gaps])} ${list('notices', matrix.notices)}
  </header>`;
}

const mostNamed = 3;

/** `Ran partition, kill and 2 more drills with etcd 3.5.35 and 3.7.3. `. */
function subjectOf(cells: readonly MatrixCell[]): string {
  if (cells.length === 0) return '';
  const drills = [...new Set(cells.map(({ drill }) => drill))];
  const versions = [...new Set(cells.map(({ etcd }) => etcd))].filter((etcd) => etcd !== 'own');
  const more = drills.length - mostNamed;
  const named = [
    ...drills.slice(0, mostNamed),
    ...(more > 0 ? [`${more} more ${more === 1 ? 'drill' : 'drills'}`] : []),
  ];
  return `Ran ${listed(named)}${versions.length === 0 ? '' : ` with etcd ${listed(versions)}`}. `;
}

/** A row per drill; the columns are versions, and below each its sizes. */
function matrixTable(cells: readonly MatrixCell[], link: Link): Safe {
  const columns = [...Map.groupBy(cells, ({ etcd }) => etcd)].map(([etcd, own]) => ({
    etcd,
    sizes: [...new Set(own.map(({ members }) => members))].toSorted((a, b) => a - b),
  }));
  const rows = [...Map.groupBy(cells, ({ drill }) => drill)].map(([drill, own]) => {
    const [name = drill, ...settings] = drill.split(' ');
    const found = columns.flatMap(({ etcd, sizes }) =>
      sizes.map((members) => own.find((cell) => cell.etcd === etcd && cell.members === members)),
    );
    return html`<tr>
      <th scope="row">${name}<small>${settings.join(' ')}</small></th>
      ${found.map((cell) => html`<td>${cell === undefined ? null : result(cell, link)}</td>`)}
    </tr>`;
  });
  return html`<table class="matrix">
    <thead>
      <tr>
        <th scope="col" rowspan="2">Drill</th>
        ${columns.map(({ etcd, sizes }) => html`<th scope="colgroup" colspan="${sizes.length}">${versionText(etcd)}</th>`)}
      </tr>
      <tr>
        ${columns.flatMap(({ sizes }) => sizes.map((members) => html`<th scope="col">${members} members</th>`))}
      </tr>
    </thead>
    <tbody>
      ${rows}
    </tbody>
  </table>`;
}

const versionText = (etcd: string): string =>
  etcd === 'own' ? 'versions of the drill' : `etcd ${etcd}`;

function result(cell: MatrixCell, link: Link): Safe {
  const { word, mark, tone } = cell.look;
  const pill = html`<span class="verdict ${tone}"
    ><span aria-hidden="true">${mark}</span> ${word}</span
  >`;
  const run = cell.decisive ?? cell.runs.at(-1);
  const href = run && link(run);
  const several = cell.runs.length > 1 ? [`${cell.runs.length} runs`] : [];
  const text = [
    cutText(cell.finding, mostCharacters),
    ...(cell.status === 'held' ? lostText(cell.runs) : []),
    ...several,
    ...cell.notes,
  ].join(' · ');
  return html`${href === undefined ? pill : html`<a href="${href}" aria-label="${word}: ${cell.id}">${pill}</a>`}
    <small>${text}</small>`;
}

/** A restore may lose writes and still pass. */
function lostText(runs: readonly RunResult[]): string[] {
  const all = runs.flatMap(({ json }) =>
    json.verdicts
      .flatMap(({ measurements }) => measurements)
      .filter(({ name }) => name === 'rpo.writes'),
  );
  if (all.length === 0) return [];
  const lost = Math.max(...all.map(({ value }) => value));
  if (all.some(({ isLowerBound }) => isLowerBound))
    return [`at least ${amount(lost, 'write')} lost`];
  const upTo = all.length > 1 ? 'up to ' : '';
  return [lost === 0 ? 'no write lost' : `${upTo}${amount(lost, 'write')} lost`];
}

function changes(cells: readonly MatrixCell[]): Safe | null {
  const found = changesIn(cells);
  if (found.length === 0) return null;
  return html`<section>
    <h2>What changed</h2>
    ${list('changes', found)}
  </section>`;
}

function failure(cell: MatrixCell, link: Link): Safe {
  const { word, mark, tone } = cell.look;
  const { decisive } = cell;
  const verdicts = decisive?.json.verdicts.filter(
    ({ status }) => status === 'violated' || status === 'inconclusive',
  );
  return html`<article class="failure">
    <h3>
      <span class="verdict ${tone}"><span aria-hidden="true">${mark}</span> ${word}</span>
      ${cell.id}
    </h3>
    <p>${decisive?.json.headline ?? cell.finding}</p>
    ${list('reasons', cell.notes)}
    ${verdicts === undefined || verdicts.length === 0 ? null : assertionsSection({ checks: sortedChecks(verdicts), proofs: [] })}
    ${
      decisive === undefined
        ? null
        : html`<p>${reportLink(decisive, link)}</p>
            <p class="command"><code>${decisive.json.command}</code></p>`
    }
  </article>`;
}

function reportLink(run: RunResult, link: Link): Safe {
  const href = link(run);
  return href === undefined ? html`${run.json.run}` : html`<a href="${href}">${run.json.run}</a>`;
}

function allRuns(cells: readonly MatrixCell[], link: Link): Safe {
  const rows = cells.flatMap((cell) =>
    cell.runs.map((run) => {
      const { seed, durationMs } = run.json;
      return row([reportLink(run, link), lookOfRun(run.json).word, duration(durationMs), seed]);
    }),
  );
  return html`<section>
    <details>
      <summary>All runs</summary>
      ${scrolling('All runs', table('spans', ['Run', 'Result', 'Time', 'Seed'], rows))}
    </details>
  </section>`;
}

/** Where a drill ends differently with the next version: `kill, 3 members: passed with etcd 3.6.16, failed with 3.7.3`. */
function changesIn(cells: readonly MatrixCell[]): string[] {
  const groups = Map.groupBy(cells, ({ drill, members }) => `${drill}, ${members} members`);
  return [...groups].flatMap(([name, own]) =>
    own.slice(1).flatMap((cell, index) => {
      const before = own[index];
      if (before === undefined || before.status === cell.status) return [];
      const [was, is] = [before, cell].map(({ look }) => look.word.toLowerCase());
      return [`${name}: ${was} with etcd ${withRelease(before)}, ${is} with ${withRelease(cell)}`];
    }),
  );
}
