import { expect, test } from 'vitest';
import { drillHere } from '../fixtures/drill.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

test.for(['list', 'heal --all', 'inject kill'])(
  '`fault %s` reads a cluster file of any name',
  async (words) => {
    using folder = temporaryFolder();
    const file = written(folder.path, 'members: []', 'staging');
    const { stderr } = await drillHere(['fault', ...words.split(' '), '--on', file]);
    expect(stderr).toContain(`${file}: cluster.members is []`);
  },
);
