import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import type { MemberDescription } from '../../src/cluster/external/describe/description.ts';
import { ownRelease } from '../../src/repair/own-release.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

/** The release of a static pod on a host that is this machine, where `ctr` runs this script. */
async function releaseWith(image: string, ctr: string) {
  using folder = temporaryFolder();
  for (const [name, script] of Object.entries({ ssh: 'exec sh', ctr }))
    writeFileSync(join(folder.path, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', `${folder.path}:${process.env['PATH']}`);
  onTestFinished(() => void vi.unstubAllEnvs());
  const runner = { kind: 'static-pod', host: 'cp-1', manifest: '/m/etcd.yaml', text: '', image };
  const member = { name: 'cp-1', program: 'etcd', dataFolder: folder.path, runner };
  const warnings: string[] = [];
  const release = await ownRelease(member as MemberDescription, (each) => warnings.push(each));
  return { release, warnings };
}

test.for(['etcd:latest', 'etcd:3.5.21-0'])('asks the program in the image %s', async (image) => {
  const ctr = `case $* in *' ${image} '*' etcd --version') echo 'etcd Version: 3.6.4' ;; esac`;
  expect(await releaseWith(image, ctr)).toEqual({ release: { version: '3.6.4' }, warnings: [] });
});

test('takes the tag only as a guess, if the program cannot be asked', async () => {
  expect((await releaseWith('etcd:3.5.21-0', 'exit 1')).release).toEqual({
    version: '3.5.21',
    isGuess: true,
  });
  expect(await releaseWith('etcd:latest', 'echo no such image >&2; exit 1')).toEqual({
    release: undefined,
    warnings: ['The release of cp-1 is unknown: cp-1: no such image'],
  });
});
