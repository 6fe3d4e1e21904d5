import { expect, test } from 'vitest';
import { imageOfMinor } from '../../../src/docker/images/image-of-minor.ts';
import { minorVersions } from '../../../src/etcd/releases/minor-versions.ts';
import { fakeImages } from '../../fixtures/fake-images.ts';

const newest = minorVersions[6]?.newest;
const official = (version = newest) => `quay.io/coreos/etcd:v${version}`;
const patched = { 'dir:/patched': '3.6.16' };

test.for([
  [
    'the newest release',
    { built: { ...patched, 'go:3.6.9': '3.6.9', 'go:3.6.15': '3.6.15' } },
    'go:3.6.15',
  ],
  ['binaries from a folder, if there is nothing else', { built: patched }, 'dir:/patched'],
  [
    'an image that was pulled',
    { pulled: [official('3.6.9'), official('3.7.3'), 'other/etcd:v3.6.10'] },
    `registry:${official('3.6.9')}`,
  ],
  ['the newest release from a registry', { inRegistry: [official()] }, `registry:${official()}`],
] as const)('takes %s', async ([, images, source]) => {
  expect(await imageOfMinor(fakeImages(images), 6)).toMatchObject({ value: { source } });
});

test.for([
  [
    6,
    `No image of etcd 3.6; to build one, run a drill with \`--etcd ${newest}\`. The pull failed: no route to the registry`,
  ],
  [99, 'No release of etcd 3.99 is known'],
] as const)('says why there is no image of 3.%s', async ([minor, reason]) => {
  expect(await imageOfMinor(fakeImages({}), minor)).toEqual({ kind: 'unknown', reason });
});
