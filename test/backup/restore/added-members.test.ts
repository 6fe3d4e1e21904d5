import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { withAddedMembers } from '../../../src/backup/restore/added-members.ts';
import { refuseLeftOut, withoutLearners } from '../../../src/backup/restore/refuse-unfit.ts';
import { manifest, summary } from '../../fixtures/rehearsal.ts';

test.each([
  ['3.4.23', ['', '', '']],
  ['3.5.16', ['id0', 'm2', '']],
  ['3.5.35', ['id0', 'm2', '']],
  ['3.6.0', ['', '', '']],
])(
  'members without a name that run, are planned or are gone, in a backup of %s',
  async (etcdVersion, names) => {
    await using peer = createServer((_, response) => response.end('[{"id":1}]'));
    await once(peer.listen(0, '127.0.0.1'), 'listening');
    // The port of a server that was closed could go to one of another test.
    const ports = [(peer.address() as AddressInfo).port, 1, 2];
    const urls = ports.map((port) => `http://127.0.0.1:${port}`);
    const members = urls.map((url, index) => ({
      id: `id${index}`,
      name: '',
      peerUrls: [url],
      clientUrls: [],
      isLearner: false,
    }));
    const former = await withAddedMembers(
      { summary: { ...summary, members }, manifest: { ...manifest, etcdVersion, members } },
      [{ name: 'm2', peerUrls: urls.slice(1, 2) }],
    );
    expect(former.members.map(({ name }) => name)).toEqual(names);
  },
);

test('a member without a name may be a voter that a later 3.5 still stores as a learner', async () => {
  const members = [member('1', 'a'), { ...member('2', 'b'), name: '', isLearner: true }];
  const former = await withAddedMembers(
    { summary: { ...summary, members }, manifest: { ...manifest, etcdVersion: '3.5.35', members } },
    [member('2', 'b')],
  );
  expect(withoutLearners(former.members, '3.5.35')).toHaveLength(2);
  expect(withoutLearners(members, '3.5.35')).toHaveLength(2);
});

test('a plan may leave out one stopped member without a name, but not two', async () => {
  const unnamed = (port: number) => ({
    ...member(`${port}`, ''),
    peerUrls: [`http://127.0.0.1:${port}`],
  });
  const plan = [member('a', 'a')];
  const settle = async (...others: ReturnType<typeof unnamed>[]): Promise<void> => {
    const members = [...plan, ...others];
    const backup = {
      summary: { ...summary, members },
      manifest: { ...manifest, etcdVersion: '3.5.16', members },
    };
    refuseLeftOut(await withAddedMembers(backup, plan), plan, '3.5.16');
  };
  await expect(settle(unnamed(1))).resolves.toBeUndefined();
  await expect(settle(unnamed(1), unnamed(2))).rejects.toThrow(
    'The plan lacks some members of the backed-up cluster: 1 (http://127.0.0.1:1) and 2 (http://127.0.0.1:2).',
  );
});

const member = (id: string, name: string) => ({
  id,
  name,
  peerUrls: [`http://${name}:2380`],
  clientUrls: [],
  isLearner: false,
});

test('leaves out the members that a restore with etcd 3.4 left in the database', async () => {
  const restored = { ...summary, members: [member('1', 'a'), member('2', 'b'), member('3', 'b')] };
  const namesWith = async (about: object) =>
    (await withAddedMembers({ summary: restored, ...about }, [])).members.map(({ name }) => name);
  expect(await namesWith({ manifest: { ...manifest, members: [member('3', 'b')] } })).toEqual([
    'b',
  ]);
  expect(await namesWith({})).toEqual(['a', 'b']);
});
