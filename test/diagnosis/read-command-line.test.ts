import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import { readCommandLine } from '../../src/diagnosis/read-command-line.ts';

test.each([
  ['/usr/bin/etcd -enable-v2 --discovery-password=secret', ['--enable-v2', '--discovery-password']],
  ['etcd --logger capnslog --name m1', ['--logger=capnslog', '--name']],
  ['etcd --logger capnslog --config-file etcd.yaml', ['--logger', '--config-file']],
  ['etcd --discovery-fallback proxy', ['--discovery-fallback=proxy']],
  ['etcd --listen-client-urls http://a:1', ['--listen-client-urls=http://a:1']],
  ['etcd --unsafe-no-fsync --name m1', ['--unsafe-no-fsync=true', '--name']],
  [
    'etcd --feature-gates=A=true --feature-gates B=true',
    Array(2).fill('--feature-gates=A=true,B=true'),
  ],
  ['/opt/etcd-v3.6.16-linux-amd64 --debug', ['--debug']],
  [
    'etcd --force-new-cluster -initial-cluster=a=b',
    ['--force-new-cluster=true', '--initial-cluster=a=b'],
  ],
  ['/etcd-wrapper --debug', undefined],
  ['k3s server --debug', undefined],
])('the flags of %s', async (line, flags) => {
  expect((await toldBy(line)).value).toEqual(flags);
});

test('flags have no effect beside a file that a variable names', async () => {
  expect(await toldBy('etcd --logger zap --force-new-cluster', true)).toEqual({
    value: ['--logger', '--force-new-cluster'],
  });
});

async function toldBy(line: string, hasFile = false) {
  await using server = createServer((_, response) =>
    response.end(JSON.stringify({ cmdline: line.split(' ') })),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return await readCommandLine({ address: `127.0.0.1:${port}` }, hasFile);
}
