import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { withAddedMembers } from '../../../src/backup/restore/added-members.ts';
import { manifest, summary } from '../../fixtures/rehearsal.ts';

test.each([
  ['3.4.23', ['', '', '']],
  ['3.5.16', ['id0', 'm2', '']],
  ['3.5.20', ['', '', '']],
])(
  'members without a name that run, are planned or are gone, in a backup of %s',
  async (etcdVersion, names) => {
    await using peer = createServer((_, response) => response.end('[{"id":1}]'));
    const stopped = [createServer(), createServer()];
    const urls: string[] = [];
    for (const server of [peer, ...stopped]) {
      await once(server.listen(0, '127.0.0.1'), 'listening');
      urls.push(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
    }
    for (const server of stopped) await server[Symbol.asyncDispose]();
    const members = urls.map((url, index) => ({
      id: `id${index}`,
      name: '',
      peerUrls: [url],
      clientUrls: [],
      isLearner: false,
    }));
    const former = await withAddedMembers(
      { summary: { ...summary, members }, manifest: { ...manifest, etcdVersion } },
      [{ name: 'm2', peerUrls: urls.slice(1, 2) }],
    );
    expect(former.members.map(({ name }) => name)).toEqual(names);
  },
);
