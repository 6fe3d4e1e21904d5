import { PassThrough } from 'node:stream';
import { afterEach, expect, test, vi } from 'vitest';
import type { GuestFlags } from '../../src/cli/run-flags.ts';
import { agree } from '../../src/cli/shared-cluster.ts';
import { identifyMembers } from '../../src/cluster/external/identify-members.ts';
import { startFakeMembers } from '../fixtures/fake-members.ts';

afterEach(() => vi.restoreAllMocks());

test.for([
  ['Ctrl-C', '\u0003'],
  ['Ctrl-D', '\u0004'],
])('%s at the question for the name of the cluster changes nothing', async ([, key]) => {
  const [keyboard, screen] = [1, 2].map(() => Object.assign(new PassThrough(), { isTTY: true }));
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(keyboard as never);
  vi.spyOn(process, 'stderr', 'get').mockReturnValue(screen as never);
  keyboard?.write(key);
  await expect(agree('kill', 'staging.yaml', [], {} as GuestFlags)).rejects.toMatchObject({
    message: 'You did not confirm, so nothing was changed.',
    code: 130,
  });
});

test('warns of links that were not checked, also without a question', async () => {
  await using cluster = await startFakeMembers([{}, {}, {}]);
  const found = await identifyMembers(cluster.at(1, 2, 3).map((target) => ({ target })));
  const members = found.map((each) => ({ ...each, runsAs: '', lacks: {} }));
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  await agree('kill', 'a.yaml', members, { yes: true, 'without-backup': true } as GuestFlags);
  expect(write.mock.calls.join()).toContain('Warning: Not checked: the connections of');
});
