import { connect } from 'node:http2';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

/** The gRPC frame of a request to watch the key `a`. */
const createWatch = Buffer.from([0, 0, 0, 0, 5, 10, 3, 10, 1, 97]);

/** Opens 50 watches a second, and closes none until it is disposed. */
function leakWatches(address: string): Disposable {
  const session = connect(`http://${address}`);
  const stream = session.request({
    ':method': 'POST',
    ':path': '/etcdserverpb.Watch/Watch',
    'content-type': 'application/grpc',
  });
  stream.resume();
  const timer = setInterval(() => stream.write(createWatch), 20);
  return {
    [Symbol.dispose]() {
      clearInterval(timer);
      session.destroy();
    },
  };
}

test('fails a member whose client leaks watches', { timeout: 180_000 }, async () => {
  await using etcd = await startSingleEtcd({ flags: ['--name=m1'] });
  using _leak = leakWatches(etcd.address);
  const { exitCode, stdout } = await drill(['diagnose', '--endpoints', etcd.address]);
  expect(stdout).toContain('m1 gains watches steadily');
  expect(exitCode).toBe(1);
});

test('fails a cluster that came back without its data', { timeout: 180_000 }, async () => {
  // With the same flags, both have the same cluster id.
  await using before = await startSingleEtcd();
  await using after = await startSingleEtcd();
  using folder = temporaryFolder();
  const backups = join(folder.path, 'backups');
  await before.exec(['etcdctl', 'put', 'a', '1']);
  const saved = await drill(['backup', '--endpoints', before.address, '--to', backups]);
  expect(saved.exitCode, saved.stderr).toBe(0);
  const diagnose = ({ address }: { address: string }) =>
    drill(['diagnose', '--quick', '--endpoints', address, '--backup', backups]);

  expect(await diagnose(before)).toMatchObject({ exitCode: 0 });
  const { exitCode, stdout } = await diagnose(after);
  expect(stdout).toContain('This cluster is at revision 1, its backup at 2');
  expect(exitCode).toBe(1);
});
