import { expect, test } from 'vitest';
import { tryMembers } from '../../src/cli/upgrade/try-members.ts';
import { withFlags } from '../../src/etcd/settings.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

test('without a running Docker, no member counts as tried', async () => {
  using folder = temporaryFolder();
  const env = { DOCKER_HOST: `unix://${folder.path}/docker.sock` };
  expect(await tryMembers(new Map([['a1', withFlags([])]]), '3.7.5', env)).toEqual({
    a1: { state: 'unknown', reason: expect.stringContaining('does not answer') },
  });
});
