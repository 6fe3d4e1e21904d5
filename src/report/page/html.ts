import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { visible, cutMiddle, count } from '../../lib/format.ts';

/** Markup that `html` does not escape again. The class is private, so no other code can mark text as safe. */
export type Safe = Markup;

export type Part = string | number | Safe | null | readonly Part[];

/**
 * The only way to create markup. Escapes every interpolated text for elements and quoted attributes, and makes
 * control characters visible. `Safe` values are inserted unchanged, and `null` is left out.
 */
export function html(strings: TemplateStringsArray, ...parts: readonly Part[]): Safe {
  let markup = dense(strings[0]);
  for (const [index, part] of parts.entries()) markup += rendered(part) + dense(strings[index + 1]);
  return new Markup(markup);
}

/** Several lines for a `<pre>`: within a text, a line break is made visible. */
export const lines = (text: string): Safe =>
  html`${text.split('\n').map((line) => [line, new Markup('\n')])}`;

/** A sentence with `code` in backticks. */
export const prose = (text: string): Safe =>
  html`${text.split('`').map((part, index) => (index % 2 === 0 ? part : html`<code>${part}</code>`))}`;

/** Without this, a fifth of the report would be indentation. */
const dense = (source = ''): string => source.replaceAll(/\n\s+/g, '\n');

/** A `<style>` element and its hash for the content security policy. */
function inlineStyle(source: string): { readonly element: Safe; readonly hash: string } {
  return { element: new Markup(`<style>${source}</style>`), hash: hashOf(source) };
}

/** A `<script>` element and its hash. */
function inlineScript(source: string): { readonly element: Safe; readonly hash: string } {
  return { element: new Markup(`<script type="module">${source}</script>`), hash: hashOf(source) };
}

class Markup {
  readonly #text: string;
  constructor(text: string) {
    this.#text = text;
  }
  toString(): string {
    return this.#text;
  }
}

function rendered(part: Part): string {
  if (part === null) return '';
  if (part instanceof Markup) return part.toString();
  if (typeof part === 'object') return part.map(rendered).join('');
  return escaped(String(part));
}

function escaped(text: string): string {
  return visible(text).replaceAll(/[&<>"'`]/g, (character) => `&#${character.codePointAt(0)};`);
}

const hashOf = (source: string): string =>
  `'sha256-${createHash('sha256').update(source).digest('base64')}'`;

const common = ['colours', 'page', 'hero', 'tables', 'narrow', 'print'];

/** One HTML file that makes no requests and works without JavaScript. `styles` and `scripts` lie beside this file. */
export function document(page: {
  readonly title: string;
  readonly drillVersion: string;
  readonly styles?: readonly string[];
  readonly scripts: readonly string[];
  /** It may fetch itself again from the server that it came from. */
  readonly isLive?: true;
  readonly main: Part;
  readonly footer: Part;
}): string {
  const own = [...(page.styles ?? []), ...(page.isLive ? ['live'] : [])];
  const sheets = [...common.slice(0, -2), ...own, ...common.slice(-2)];
  const style = inlineStyle(sheets.map((name) => sourceOf(`./styles/${name}.css`)).join('\n'));
  const script = inlineScript(page.scripts.map((name) => sourceOf(`./${name}`)).join('\n'));
  const policy = `default-src 'none'; style-src ${style.hash}; script-src ${script.hash};${page.isLive ? " connect-src 'self';" : ''} base-uri 'none'; form-action 'none'`;
  return html`<!doctype html>
    <html lang="en">
      <head>
        <meta charset="utf-8" />
        <meta http-equiv="Content-Security-Policy" content="${policy}" />
        <meta name="viewport" content="width=device-width, initial-scale=1" />
        <meta name="color-scheme" content="light dark" />
        <meta name="generator" content="drill ${page.drillVersion}" />
        <title>${page.title}</title>
        ${style.element}
      </head>
      <body>
        ${page.isLive ? banners() : null}
        <main ${page.isLive ? html`data-live` : null}>${page.main}</main>
        <footer>${page.footer}</footer>
        ${script.element}
      </body>
    </html> `.toString();
}

/** Adds links to the top of a finished page, which an older drill may have written. */
export function withNavigation(
  page: string,
  links: readonly { readonly href: string; readonly text: string }[],
): string {
  const navigation = html`<nav class="eyebrow">
    ${links.map(({ href, text }) => html`<a href="${href}">← ${text}</a>`)}
  </nav>`;
  return page.replace(/<main\b[^>]*>/, (main) => `${main}${navigation.toString()}`);
}

/** `live.js` and `actions.js` fill them. */
const banners = (): Safe =>
  html`<div class="banners">
    <p data-failed role="alert"></p>
    <p data-disconnected role="alert"></p>
  </div>`;

const sourceOf = (file: string): string => readFileSync(new URL(file, import.meta.url), 'utf8');

/** A table with a heading per column. `name` is its CSS class. */
export const table = (name: string, headings: readonly string[], rows: readonly Part[]): Safe =>
  html`<table class="${name}">
    <thead>
      <tr>
        ${headings.map((heading) => html`<th scope="col">${heading}</th>`)}
      </tr>
    </thead>
    <tbody>
      ${rows}
    </tbody>
  </table>`;

/** A table of sentences. On a narrow screen each row becomes a list of its headings and cells. */
export function stackingTable(
  label: string,
  name: string,
  headings: readonly string[],
  rows: readonly (readonly Part[])[],
): Safe {
  const labelled = rows.map(
    (cells) =>
      html`<tr>
        ${cells.map((content, column) => html`<td data-label="${headings[column] ?? ''}">${content}</td>`)}
      </tr>`,
  );
  return scrolling(label, table(`${name} stacking`, headings, labelled));
}

/** Figures below a headline, by name. */
export const figureList = (figures: Readonly<Record<string, string>>): Safe =>
  html`<dl class="figures">
    ${Object.entries(figures).map(
      ([name, value]) =>
        html`<div>
          <dt>${name}</dt>
          <dd class="value">${value}</dd>
        </div>`,
    )}
  </dl>`;

export const cell = (content: Part): Safe => html`<td>${content}</td>`;

export const row = (cells: readonly Part[]): Safe =>
  html`<tr>
    ${cells.map(cell)}
  </tr> `;

/** The rows of a long list: both ends, and between them how many were left out. */
export function endRows<T>(
  items: readonly T[],
  most: number,
  cellsOf: (item: T) => readonly Part[],
  leftOut: Part,
): Safe[] {
  const { head, cut, tail } = cutMiddle(items, most);
  const rowOf = (item: T): Safe => row(cellsOf(item));
  const gap = html`<tr class="cut">
    <td colspan="4">${count(cut)} ${leftOut}</td>
  </tr>`;
  return [...head.map(rowOf), ...(cut === 0 ? [] : [gap]), ...tail.map(rowOf)];
}

/** Scrolls sideways on a narrow screen. */
export const scrolling = (label: string, content: Part): Safe =>
  html`<div class="scroll" tabindex="0" role="region" aria-label="${label}">${content}</div>`;

/** Nothing without items. */
export function list(name: string, items: readonly Part[]): Safe | null {
  if (items.length === 0) return null;
  return html`<ul class="${name}">
    ${items.map((item) => html`<li>${item}</li>`)}
  </ul>`;
}

/** Names with their values. */
export function definitions(name: string, values: Readonly<Record<string, unknown>>): Safe {
  const textOf = (value: unknown): string =>
    typeof value === 'string' ? value : JSON.stringify(value);
  return html`<dl class="${name}">
    ${Object.entries(values).map(
      ([term, value]) =>
        html`<div>
          <dt>${term}</dt>
          <dd>${textOf(value)}</dd>
        </div>`,
    )}
  </dl>`;
}

/** Such a list under a title. */
export const facts = (title: string, values: Readonly<Record<string, unknown>>): Safe =>
  html`<div>
    <h3>${title}</h3>
    ${definitions('facts', values)}
  </div>`;
