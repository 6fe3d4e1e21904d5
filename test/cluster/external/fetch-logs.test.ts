import { mkdirSync, readFileSync, utimesSync } from 'node:fs';
import { basename, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parseClusterFile } from '../../../src/cluster/external/cluster-file.ts';
import { fetchLogs } from '../../../src/cluster/external/fetch-logs.ts';
import { printPodLogs } from '../../../src/cluster/external/pod-log.ts';
import { startFakePods } from '../../fixtures/fake-pods.ts';
import { temporaryFolder, written } from '../../fixtures/snapshots.ts';

test('saves the log of each pod, and that of its earlier container', async () => {
  await using pods = await startFakePods({ log: 'now\n', previousLog: 'before\n' });
  const kubernetes = { context: pods.context, namespace: 'shop' };
  const file = written(
    pods.folder,
    JSON.stringify({ kubernetes, members: [{ pod: 'etcd-0' }, { pod: 'etcd-1' }] }),
    'prod.yaml',
  );
  const { files, failures } = await fetchLogs(parseClusterFile(file), 0, () => pods.folder);
  expect(failures).toEqual([]);
  expect(files.map((path) => basename(path))).toEqual([
    'etcd-0.previous.log',
    'etcd-0.log',
    'etcd-1.previous.log',
    'etcd-1.log',
  ]);
  expect(files.slice(0, 2).map((path) => readFileSync(path, 'utf8'))).toEqual([
    'before\n',
    'now\n',
  ]);
});

test('says what a member lacks that has only an endpoint', async () => {
  using folder = temporaryFolder();
  const file = written(
    folder.path,
    JSON.stringify({ members: [{ endpoint: '127.0.0.1:21599' }] }),
    'prod.yaml',
  );
  expect(await fetchLogs(parseClusterFile(file), 0, () => folder.path)).toEqual({
    files: [],
    failures: [expect.stringContaining('Add its `host` or `container`')],
  });
});

test('prints every start of a static pod with its rotated files, the oldest first', async () => {
  using folder = temporaryFolder();
  const logs = join(folder.path, 'kube-system_etcd-node1_uid', 'etcd');
  mkdirSync(logs, { recursive: true });
  utimesSync(written(logs, 'first\n', '9.log'), 1, 1);
  written(logs, gzipSync('second\n'), '10.log.20270109-030000.gz');
  written(logs, 'third\n', '10.log');
  const script = printPodLogs({ namespace: 'kube-system', pod: 'etcd', container: 'etcd' });
  const { stdout } = await execa('sh', ['-c', script.replace('/var/log/pods', folder.path)]);
  expect(stdout).toBe('first\nsecond\nthird');
});
