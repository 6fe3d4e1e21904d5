import { afterAll, beforeAll, expect, test } from 'vitest';
import { withMemberFiles } from '../../../src/cluster/started/member-files.ts';
import { nameOf } from '../../../src/cluster/started/naming.ts';
import { type LeaseHolder, startLeaseHolder } from '../../fixtures/docker/lease-holder.ts';
import { leftoversOf } from '../../fixtures/docker/members.ts';

let holder: LeaseHolder;
beforeAll(async () => {
  holder = await startLeaseHolder('files');
});
afterAll(() => holder?.[Symbol.asyncDispose]());

test("if the process that uses a member's files dies, no container keeps holding the disks", async () => {
  const { engine, run, container: sidecar } = holder;
  const etcdName = nameOf({ run, drill: 'files' }, 'helper');
  const left = (): Promise<string[]> => leftoversOf(engine, run);
  await withMemberFiles(engine, { sidecar, etcdName }, async (files) => {
    expect(await left()).toContain(`/${etcdName}-files`);
    await files[Symbol.asyncDispose](); // as if its process had died
    await expect.poll(left, { timeout: 30_000 }).toEqual([`/${etcdName}`]);
  });
});
