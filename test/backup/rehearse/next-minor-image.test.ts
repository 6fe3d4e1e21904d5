import { expect, test } from 'vitest';
import { findNextMinor } from '../../../src/backup/rehearse/next-minor.ts';
import { type Engine, labels } from '../../../src/docker/engine.ts';

async function chosenAmong(versions: Readonly<Record<string, string>>) {
  const docker = {
    listImages: async () => Object.keys(versions).map((Id) => ({ Id })),
    getImage: (id: string) => ({
      inspect: async () => ({
        Config: { Labels: { [labels.version]: versions[id], [labels.source]: id } },
      }),
    }),
  };
  return (await findNextMinor({ docker } as unknown as Engine, '3.5.35')).image?.source;
}

test('the next minor version is a release, unless there are only binaries from a folder', async () => {
  const patched = { 'dir:/patched': '3.6.16' };
  expect(await chosenAmong({ ...patched, 'go:3.6.9': '3.6.9', 'go:3.6.15': '3.6.15' })).toBe(
    'go:3.6.15',
  );
  expect(await chosenAmong(patched)).toBe('dir:/patched');
});
