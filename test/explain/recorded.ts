import { readFileSync } from 'node:fs';
import { zstdDecompressSync } from 'node:zlib';
import { explain, type Explanation, type Question } from '../../src/explain/explain.ts';
import { readSource } from '../../src/explain/read/read-source.ts';

/** The lines of each file, by its name. */
export type Files = Readonly<Record<string, readonly string[]>>;

/** The logs of m1, m2 and m3 in a real run, most of them of `npm run soak:explain`. Each line of the packed file begins with its member. */
export function recorded(name: string): Record<'m1' | 'm2' | 'm3', string[]> {
  const packed = readFileSync(new URL(`logs/${name}.log.zst`, import.meta.url));
  const lines = zstdDecompressSync(packed).toString().split('\n');
  const of = (member: string): string[] =>
    lines.filter((line) => line.startsWith(`${member} | `)).map((line) => line.slice(5));
  return { m1: of('m1'), m2: of('m2'), m3: of('m3') };
}

export const nowMs = Date.parse('2027-02-01T00:00Z');

export async function explained(files: Files, question: Question = {}): Promise<Explanation> {
  const sources = Object.entries(files).map(([name, lines]) =>
    readSource(
      { name, owner: name, chunks: [Buffer.from(lines.join('\n'))] },
      { ...question, nowMs },
    ),
  );
  return explain(await Promise.all(sources), question);
}

/** `frozen m1` for each incident, or `?` for one without a cause. */
export const causesIn = ({ incidents }: Explanation): string[] =>
  incidents.map(({ cause, members }) => [cause ?? '?', ...members].join(' '));

export const mapLines = (files: Files, change: (line: string, member: string) => string): Files =>
  Object.fromEntries(
    Object.entries(files).map(([member, lines]) => [
      member,
      lines.map((line) => change(line, member)),
    ]),
  );

const stamp = /(?<="ts":")[^"]+/;

export const timeIn = (line: string): string => stamp.exec(line)?.[0] ?? '';

/** The line as if it had been logged later. */
export const later = (line: string, byMs: number): string =>
  line.replace(stamp, (time) => new Date(Date.parse(time) + byMs).toISOString());

/** The same logs several times, one after another. */
export const repeatedEvery = (files: Files, everyMs: number, times: number): Files =>
  Object.fromEntries(
    Object.entries(files).map(([member, lines]) => [
      member,
      Array.from({ length: times }, (_, nth) =>
        lines.map((line) => later(line, nth * everyMs)),
      ).flat(),
    ]),
  );

/** Without the start of each member, as in logs of a cluster that has run for months. */
export const withoutStarts = (files: Files): Files =>
  Object.fromEntries(
    Object.entries(files).map(([member, lines]) => [
      member,
      lines.slice(lines.findIndex((line) => line.includes('published local member')) + 1),
    ]),
  );

/** The lines of all members in one file, as a log store exports them. */
export const byTime = (files: Files, change: (line: string, member: string) => string): string[] =>
  Object.entries(files)
    .flatMap(([member, lines]) =>
      lines.filter(timeIn).map((line) => ({ member, line, atMs: Date.parse(timeIn(line)) })),
    )
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(({ line, member }) => change(line, member));
