import { expect, test } from 'vitest';
import { openClient } from '../../src/etcd/client.ts';
import { compareSteps } from '../../src/repair/restore/compare-step.ts';
import type { Restore } from '../../src/repair/restore/shared-steps.ts';
import type { Site } from '../../src/repair/restore/survey.ts';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { summary } from '../fixtures/rehearsal.ts';

test('a control plane starts after one hash, unless the members lack keys', async () => {
  await using etcd = await startSingleEtcd();
  const target = { member: 'm1', address: etcd.address };
  await using client = openClient(target);
  await client.perform({ kind: 'put', key: 'a', value: '1' }, { deadlineMs: 10_000 });
  const stepsFor = (keys: number) => {
    const backup = { summary: { ...summary, keys } };
    const plan = { id: 'a', bump: 0, revision: 2, members: [] };
    const restore = { plan, backup, verification: Promise.resolve({ backup }), access: {} };
    const members = [{ name: 'm1', place: { target } } as Site];
    return compareSteps(members, restore as unknown as Restore, [{ id: 'api', title: 'Start' }]);
  };
  const hash = (keys: number) =>
    stepsFor(keys)[0]?.client?.perform(new AbortController().signal, () => undefined);
  expect(stepsFor(1).map(({ id }) => id)).toEqual(['hash', 'api', 'compare']);
  expect(await hash(1)).toEqual({ detail: '1 key, with the same hash' });
  expect(await hash(2)).toMatchObject({
    verdict: { status: 'violated', summary: 'm1 has 1 key, but the backup has 2.' },
  });
});
