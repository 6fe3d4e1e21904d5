import { globSync, readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { openSnapshot } from '../../../src/backup/snapshot/open-snapshot.ts';
import { takeFromAny } from '../../../src/backup/take/take-from-any.ts';
import { flipBit } from '../../../src/faults/disk/bit-flip.ts';
import { drill } from '../../fixtures/drill.ts';
import { startMembers } from '../../fixtures/docker/members.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';
import { until } from '../../fixtures/until.ts';

const value = 'drill-corruption: what was written here must be read here';

test('saves only rejected snapshots while the cluster has a CORRUPT alarm', async () => {
  using folder = temporaryFolder();
  const portableFlags = ['--corrupt-check-time=1s'];
  await using started = await startMembers({ portableFlags }, { name: 'corrupt' });
  const { cluster } = started;
  const leader = await cluster.leader();
  const [follower = leader] = cluster.except(leader);
  const put = { kind: 'put', key: 'k', value } as const;
  expect(await leader.client.perform(put, { deadlineMs: 5000 })).toMatchObject({ status: 'ok' });
  const endpoints = cluster.members.map(({ clientAddress }) => clientAddress);
  const backup = () => drill(['backup', '--endpoints', endpoints.join(','), '--to', folder.path]);
  expect(await backup()).toMatchObject({ exitCode: 0 });
  const taken = readdirSync(folder.path);

  // A clean stop, so that the value is in the database file.
  await follower.stop();
  await using _ = await cluster.inject(flipBit(follower, 'db', { text: value }));
  await follower.start();
  await until('the alarm', 30_000, async () => {
    const alarms = await leader.admin.alarms();
    return alarms.some(({ alarm }) => alarm === 'CORRUPT') || undefined;
  });
  expect(await backup()).toMatchObject({
    exitCode: 1,
    stderr: expect.stringMatching(
      /(\S+) has the alarm CORRUPT: its data may be wrong\. .* finds the member that differs/,
    ) as string,
  });
  expect(readdirSync(folder.path)).toEqual([...taken, 'rejected']);
  const rejected = globSync(`${folder.path}/rejected/*.db`);
  expect(rejected).toHaveLength(3);
  for (const file of rejected) expect((await openSnapshot(file)).keys).toBe(1);
}, 120_000);

test(
  'removes no older backup if a member has other data, without an alarm',
  { tags: ['long'], timeout: 120_000 },
  async () => {
    using folder = temporaryFolder();
    await using started = await startMembers({}, { name: 'differs' });
    const { cluster } = started;
    const leader = await cluster.leader();
    const [follower = leader] = cluster.except(leader);
    const put = { kind: 'put', key: 'k', value } as const;
    expect(await leader.client.perform(put, { deadlineMs: 5000 })).toMatchObject({ status: 'ok' });
    const endpoints = [leader, ...cluster.except(leader)].map(({ clientAddress }) => clientAddress);
    const flags = ['--endpoints', endpoints.join(','), '--to', folder.path, '--keep-last', '1'];
    expect(await drill(['backup', ...flags])).toMatchObject({ exitCode: 0 });

    await follower.stop();
    await using _ = await cluster.inject(flipBit(follower, 'db', { text: value }));
    await follower.start();
    await until('its health', 30_000, async () => (await follower.health()).healthy || undefined);
    const { exitCode, stderr } = await drill(['backup', ...flags]);
    expect(stderr).toContain(`The data of ${follower.name} differed from the backup`);
    expect(exitCode).toBe(1);
    const verified = [];
    for (const file of globSync(`${folder.path}/*.db`).toSorted())
      verified.push((await drill(['backup', 'verify', file])).exitCode);
    expect(verified).toEqual([0, 1]);

    // A database that is too large to be hashed.
    const large = { folder: folder.path, now: () => new Date(), mostHashedBytes: 1 };
    const refusals: string[] = [];
    const clients = [follower, leader].map(({ client }) => client);
    const { manifest } = await takeFromAny(clients, large, (reason) => refusals.push(reason));
    expect(refusals).toEqual([expect.stringContaining(`and replace ${follower.name}.`)]);
    expect(manifest).toMatchObject({
      member: { name: leader.name },
      rejectedMembers: [follower.name],
    });
  },
);
