import { createWriteStream } from 'node:fs';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { rebuildMember } from '../../src/steps/rebuild-member.ts';
import { restoreAlone } from '../../src/steps/restore-alone.ts';
import type { Cluster } from '../../src/cluster/cluster.ts';
import type { Member } from '../../src/cluster/member.ts';
import { exitCode } from '../../src/lib/errors.ts';
import { snapshot } from '../../src/etcd/snapshot.ts';
import { type TestMembers, startMembers } from '../fixtures/docker/members.ts';
import { ofNewerRelease, temporaryFolder, written } from '../fixtures/snapshots.ts';

const folder = temporaryFolder();
let started: TestMembers;
let cluster: Cluster;
let leader: Member;
let victim: Member;

/** Makes every value unique, because repeated writes would produce the same keyspace. */
let count = 0;
const writeMore = async (): Promise<void> => {
  for (let nth = 0; nth < 20; nth += 1) {
    const put = { kind: 'put', key: `k${nth}`, value: String((count += 1)) } as const;
    await leader.client.perform(put, { deadlineMs: 5000 });
  }
};

/** A snapshot, with writes before and after it. */
async function saved(): Promise<string> {
  await writeMore();
  const path = join(folder.path, `${performance.now()}.db`);
  await pipeline(snapshot(leader.client, { idleMs: 10_000 }), createWriteStream(path));
  await writeMore();
  return path;
}

beforeAll(async () => {
  // Long enough that no leader changes by chance: it is what decides between a panic and wrong data.
  started = await startMembers({ heartbeatMs: 500, electionMs: 5000 }, { name: 'alone' });
  cluster = started.cluster;
}, 240_000);
afterAll(async () => {
  folder[Symbol.dispose]();
  await started?.[Symbol.asyncDispose]();
});

const rebuilt = new Set<Member>();
beforeEach(async () => {
  const step = <T>(_title: string, body: () => Promise<T>): Promise<T> => body();
  if (victim) {
    await rebuildMember({ cluster, step, observe: () => undefined }, victim);
    rebuilt.add(victim);
  }
  leader = await cluster.leader();
  // A rebuilt member has a new id, but a restore gives it the old one, which the others have
  // removed.
  const followers = cluster.except(leader).toSorted((a, b) => +rebuilt.has(a) - +rebuilt.has(b));
  [victim = leader] = followers;
});

test('with the token of the cluster, the member panics over lost entries', async () => {
  const path = await saved();
  await victim.kill();
  expect(await restoreAlone({ cluster }, victim, path, 'own')).toEqual({
    kind: 'ended',
    because: expect.stringMatching(/^tocommit\(\d+\) is out of range \[lastIndex\(\d+\)\]$/),
  });
});

test('after a leader change, the member joins and serves wrong data', async () => {
  const path = await saved();
  await victim.kill();
  const [next = leader] = cluster.except(leader, victim);
  await leader.admin.moveLeader((await next.admin.status()).memberId);
  await cluster.elects({ within: '30s', other: leader });
  expect(await restoreAlone({ cluster }, victim, path, 'own')).toEqual({
    kind: 'diverged',
    because: expect.stringMatching(/^at revision \d+ its hash is \d+, but \d+ on m\d$/),
  });
});

test('is inconclusive if the member exits for another reason', async () => {
  const path = written(folder.path, ofNewerRelease());
  await victim.kill();
  await expect(restoreAlone({ cluster }, victim, path, 'own')).rejects.toMatchObject({
    message: expect.stringMatching(
      /^m\d exited for another reason than the expected `tocommit\(…\) is out of range`\. Last log line: .*3\.8.*\. Check its log and run again\.$/,
    ),
    code: exitCode.inconclusive,
  });
});

test('with a new token, the member belongs to another cluster', async () => {
  const path = await saved();
  await victim.kill();
  expect(await restoreAlone({ cluster }, victim, path, 'new')).toEqual({
    kind: 'apart',
    because: expect.stringMatching(/^cluster[- ]ID mismatch$/i),
  });
});
