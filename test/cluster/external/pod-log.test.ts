import { appendFileSync, mkdirSync, renameSync, utimesSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { followPodLog, readPodLog, recordReader } from '../../../src/cluster/external/pod-log.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';
import { until } from '../../fixtures/until.ts';

const etcd = { namespace: 'kube-system', pod: 'etcd', container: 'etcd' };
const own = 'log/pods/kube-system_etcd-cp-1_5f1c/etcd';
const record = (text: string, tag = 'F') => `2027-01-08T10:00:00.123456789Z stderr ${tag} ${text}`;

/** A host whose `/var` is a temporary folder. */
function host() {
  const folder = temporaryFolder();
  const within = (script: string) => script.replaceAll('/var/', `${folder.path}/`);
  return {
    ...folder,
    within,
    must: async (script: string) => (await execa('sh', ['-c', within(script)])).stdout,
    log(path: string, text: string): string {
      const file = join(folder.path, path);
      mkdirSync(dirname(file), { recursive: true });
      appendFileSync(file, `${record(text)}\n`);
      return file;
    },
  };
}

test('joins the parts of a long line, from containerd and from Docker', () => {
  const lines: string[] = [];
  const docker = ['{"log":"c","stream":"stderr"}', '{"log":"d\\n","stream":"stderr"}'];
  [record('a', 'P'), record('b'), record(''), ...docker, 'cut off'].forEach(
    recordReader((line) => lines.push(line)),
  );
  expect(lines).toEqual(['ab', '', 'cd', 'cut off']);
});

test('reads the last start, and not a pod whose name begins alike', async () => {
  using cp = host();
  expect(await readPodLog(cp, etcd)).toEqual({ lines: [] });
  utimesSync(cp.log(`${own}/9.log`, 'earlier'), 1, 1);
  cp.log(`${own}/10.log`, 'panic: last');
  cp.log('log/pods/kube-system_etcd-events-cp-1_77aa/etcd/0.log', 'of another member');
  expect(await readPodLog(cp, etcd)).toEqual({ lines: ['panic: last'] });
});

test('follows new lines through a rotation and a restart', async () => {
  using cp = host();
  const first = cp.log(`${own}/0.log`, 'old');
  const follower = execa('sh', ['-c', cp.within(followPodLog(etcd))]);
  const lines: string[] = [];
  const read = recordReader((line) => lines.push(line));
  const reading = (async () => {
    for await (const each of follower) read(each);
  })();
  const seen = (line: string) => until(line, 10_000, () => lines.includes(line) || undefined);
  try {
    await until('the first line', 10_000, () => cp.log(`${own}/0.log`, 'tick') && lines[0]);
    renameSync(first, `${first}.20270108-100000`);
    cp.log(`${own}/0.log`, 'rotated');
    await seen('rotated');
    cp.log(`${own}/1.log`, 'restarted');
    await seen('restarted');
  } finally {
    follower.kill();
  }
  // It ends only when every `tail` has closed its output.
  await reading;
  expect(lines.filter((line) => line !== 'tick')).toEqual(['rotated', 'restarted']);
});
