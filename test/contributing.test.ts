import { globSync, readFileSync, readdirSync } from 'node:fs';
import { expect, test } from 'vitest';

const read = (path: string): string => readFileSync(path, 'utf8');
const [table = ''] = /^\| Folder of `src`.*?\n\n/ms.exec(read('CONTRIBUTING.md')) ?? [];
const folders = readdirSync('src').filter((name) => name !== 'index.ts');
const isLong = (path: string): boolean =>
  /^test\/(extended|engines|kubernetes|table)\//.test(path) ||
  /tags: \['long'\]|@module-tag long/.test(read(path));
const longTests = globSync('test/**/*.docker.test.ts').filter(isLong);

test('the table of long tests has every folder of src and every long test, and nothing else', () => {
  expect(mistakesIn(table)).toEqual([]);
});

test.each([
  ['`matrix`', '`matrices`', ['src/matrix has no row', 'src/matrices does not exist']],
  [
    'extended/killed-shard',
    'extended/gone',
    [
      'extended/gone selects no long test',
      'test/extended/killed-shard.docker.test.ts is in no row',
    ],
  ],
])('a table in which %s has become %s is rejected', (from, to, mistakes) => {
  expect(mistakesIn(table.replace(from, to))).toEqual(expect.arrayContaining(mistakes));
});

function mistakesIn(text: string): string[] {
  const rows = text.trim().split('\n').slice(2);
  const column = (index: number): string[] =>
    rows.flatMap((row) => row.split('|')[index]?.match(/[\w/.-]+/g) ?? []);
  const [named, filters] = [column(1), column(2)];
  const everyFilter = [...filters, ...folders.map((folder) => `test/${folder}/`)];
  return [
    ...folders.filter((name) => !named.includes(name)).map((name) => `src/${name} has no row`),
    ...named.filter((name) => !folders.includes(name)).map((name) => `src/${name} does not exist`),
    ...filters
      .filter((filter) => !longTests.some((path) => path.includes(filter)))
      .map((filter) => `${filter} selects no long test`),
    ...longTests
      .filter((path) => !everyFilter.some((filter) => path.includes(filter)))
      .map((path) => `${path} is in no row`),
  ];
}
