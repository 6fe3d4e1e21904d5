import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Diagnosis } from '../../src/diagnosis/diagnose.ts';
import { openAdmin } from '../../src/etcd/admin.ts';
import { openClient } from '../../src/etcd/client.ts';
import { watchEvents } from '../../src/etcd/watch-events.ts';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

test('`drill diagnose` names what was done to a cluster, and its commands repair it', async () => {
  using folder = temporaryFolder();
  const cwd = folder.path;
  const { stdout: started } = await drill(['up', '--members', '3']);
  const [, run = ''] = /down (\S+)/.exec(started) ?? [];
  const [, address = ''] = /--endpoints ([^,\s]+)/.exec(started) ?? [];
  const diagnose = async (...words: string[]) => {
    const asked = ['diagnose', '--endpoints', address, '--quick', '--json', ...words];
    const { exitCode, stdout, stderr } = await drill(asked, { cwd });
    expect(stderr).toBe('');
    const { findings } = JSON.parse(stdout) as Diagnosis;
    // Depends on the default version.
    const rules = findings.map(({ rule }) => rule).filter((rule) => rule !== 'known-flaws');
    return { exitCode, findings, rules };
  };
  try {
    const fresh = await diagnose();
    expect(fresh).toMatchObject({ exitCode: 0, rules: ['tls', 'authentication', 'backup'] });
    const [backUp = ''] = fresh.findings.at(-1)?.commands ?? [];
    expect((await drill(backUp.split(' ').slice(1), { cwd })).exitCode).toBe(0);

    await using client = openClient({ member: 'm1', address });
    const added = { peerUrls: ['http://10.9.9.9:2380'] };
    // etcd refuses while the connections between members are younger than 5 s.
    await until('a new member', 60_000, () => openAdmin(client).memberAdd(added));
    const saved = join(cwd, 'state.json');
    const grown = await diagnose('--save', saved);
    expect(grown).toMatchObject({
      exitCode: 1,
      rules: ['never-started', 'voters', 'tls', 'authentication'],
    });
    const [, , , id = ''] = grown.findings[0]?.commands?.[0]?.split(' ') ?? [];
    await openAdmin(client).memberRemove(id);
    expect((await diagnose()).rules).toEqual(['tls', 'authentication']);
    const later = await drill(['diagnose', '--from', saved]);
    expect(later.exitCode).toBe(1);
    expect(later.stdout).toContain(`etcdctl member remove ${id} --endpoints`);
  } finally {
    await drill(['down', run]);
  }
  const gone = await drill(['diagnose', '--endpoints', address]);
  expect(gone).toMatchObject({ exitCode: 3, stdout: '' });
  expect(gone.stderr).toContain('No member answers');
});

async function failuresOf(cwd: string, ...words: string[]) {
  const { exitCode, stdout, stderr } = await drill(['diagnose', '--json', ...words], { cwd });
  expect({ exitCode, stderr }).toEqual({ exitCode: 1, stderr: '' });
  return (JSON.parse(stdout) as Diagnosis).findings.filter(
    ({ severity }) => severity === 'failure',
  );
}

test('data in no volume is a failure, and so is its loss', async () => {
  using folder = temporaryFolder();
  const cwd = folder.path;
  const flags = ['--initial-cluster-token=same'];
  {
    await using etcd = await startSingleEtcd({ flags });
    const members = [{ endpoint: etcd.address, container: etcd.containerId }];
    const file = written(cwd, JSON.stringify({ members }), 'cluster.yaml');
    expect(await failuresOf(cwd, '--on', file, '--quick')).toMatchObject([{ code: 'no-volume' }]);
    expect((await etcd.exec(['etcdctl', 'put', 'key', 'value'])).exitCode).toBe(0);
    const backUp = ['backup', '--endpoints', etcd.address, '--to', 'backups'];
    expect((await drill(backUp, { cwd })).exitCode).toBe(0);
  }
  await using replaced = await startSingleEtcd({ flags });
  expect(await failuresOf(cwd, '--endpoints', replaced.address, '--quick')).toMatchObject([
    { code: 'behind-backup', why: expect.stringContaining('at revision 1, its backup at 2') },
  ]);
});

test('names a member whose client closes no watch', { tags: ['long'] }, async () => {
  using folder = temporaryFolder();
  await using etcd = await startSingleEtcd();
  await using client = openClient({ member: 'm1', address: etcd.address });
  const request = { case: 'createRequest', value: { key: Buffer.from('key') } } as const;
  const ignore = (): void => undefined;
  using leak = new DisposableStack();
  const stream = watchEvents(client, request, { onEvent: ignore, onAnswer: ignore, onEnd: ignore });
  leak.defer(stream.close);
  leak.adopt(
    setInterval(() => stream.send(request), 20),
    clearInterval,
  );
  expect(await failuresOf(folder.path, '--endpoints', etcd.address)).toMatchObject([
    { rule: 'leaked-watches', member: 'default' },
  ]);
});
