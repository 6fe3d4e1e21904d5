import { expect, test } from 'vitest';
import { chooseImage } from '../../src/rehearse/choose-image.ts';
import { defaultEtcdVersion } from '../../src/docker/images/etcd-versions.ts';
import { exitCode } from '../../src/lib/errors.ts';
import { fakeImages } from '../fixtures/fake-images.ts';

const built = { 'go:3.6.9': '3.6.9', 'go:3.6.15': '3.6.15', default: defaultEtcdVersion };

test.for([
  ['3.6.9', '3.6.9', undefined],
  ['3.6.2', '3.6.15', expect.stringMatching(/^Using etcd 3\.6\.15: etcd 3\.6\.2 is not available/)],
  [undefined, defaultEtcdVersion, undefined],
] as const)('rehearses a backup of %s on %s', async ([release, version, notice]) => {
  const image = await chooseImage(fakeImages({ built }), release);
  expect([image.version, image.notice]).toEqual([version, notice]);
});

test.for(['3.4.37', '3.99'])('is inconclusive without the minor version of %s', async (release) => {
  await expect(chooseImage(fakeImages({ built }), release)).rejects.toMatchObject({
    code: exitCode.inconclusive,
    message: expect.stringMatching(
      /^The backup is of etcd 3\.\d+, and no release of that version is available\. .*`--etcd VERSION`/,
    ),
  });
});
