import { Readable } from 'node:stream';
import { setTimeout } from 'node:timers/promises';
import { pack } from 'tar-stream';
import { expect, test } from 'vitest';
import { connectEngine } from '../../../src/docker/connect-engine.ts';
import { findImage, findOrBuild, imageLabels } from '../../../src/docker/images/find-or-build.ts';
import { importImage } from '../../../src/docker/images/import-image.ts';
import { printSteps } from '../../../src/docker/setup/print-steps.ts';

const engine = await connectEngine({ env: process.env });

test('builds an image once for concurrent callers, and reuses it later', async () => {
  const screen: string[] = [];
  const announce = printSteps({ write: (text) => screen.push(text) });
  const recipe = { key: `test:${crypto.randomUUID()}`, title: 'make a test image' };
  const buildImage = () => findOrBuild({ engine, announce }, recipe, () => emptyImage(recipe.key));
  const [first, ...others] = await Promise.all([buildImage(), buildImage(), buildImage()]);
  try {
    expect(others).toEqual([first, first]);
    expect(await buildImage()).toBe(first);
    expect(screen.filter((text) => text.includes('make a test image'))).toHaveLength(1);
  } finally {
    await engine.docker.getImage(first).remove();
  }
});

test('tries again after a failed build', async () => {
  const announce = printSteps({ write: () => {} });
  const recipe = { key: `test:${crypto.randomUUID()}`, title: 'make a test image' };
  const broken = findOrBuild({ engine, announce }, recipe, () => Promise.reject(new Error('no')));
  await expect(broken).rejects.toThrow('no');
  const id = await findOrBuild({ engine, announce }, recipe, () => emptyImage(recipe.key));
  await engine.docker.getImage(id).remove();
});

test('does not take a later image for it, such as one that a user has built from it', async () => {
  const key = `test:${crypto.randomUUID()}`;
  const own = await emptyImage(key);
  await setTimeout(1100); // Docker lists the time of creation in seconds.
  const later = await emptyImage(key);
  try {
    expect(await findImage(engine, key)).toBe(own);
  } finally {
    for (const id of [later, own]) await engine.docker.getImage(id).remove();
  }
});

function emptyImage(key: string): Promise<string> {
  const tar = pack();
  tar.entry({ name: 'recipe' }, key);
  tar.finalize();
  return importImage(engine, Readable.from(tar), { labels: imageLabels(key) });
}
