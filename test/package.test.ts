/** @module-tag programs */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';

test('the npm package contains every page and file that its pages link to', async () => {
  const { stdout } = await execa('npm', ['pack', '--dry-run', '--ignore-scripts', '--json']);
  const paths = [...stdout.matchAll(/"path": "(.+)"/g)].map(([, path = '']) => path);
  const pages = paths.filter((path) => path.endsWith('.md'));
  expect(pages).toContain('docs/reference/drills.md');
  const links = pages.flatMap((page) =>
    [...readFileSync(page, 'utf8').matchAll(/\]\((?!https?:|#)([^)#]+)/g)].map(([, link = '']) =>
      join(dirname(page), link).replace(/\/$/, ''),
    ),
  );
  expect(links.length).toBeGreaterThan(30);
  const isMissing = (link: string) =>
    !paths.some((path) => path === link || path.startsWith(`${link}/`));
  expect(links.filter(isMissing)).toEqual([]);
}, 120_000);
