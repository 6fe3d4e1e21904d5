import { statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import type { explanationJson } from '../../src/cli/explain/explanation-json.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { startSingleEtcd } from '../fixtures/docker/single-etcd.ts';
import { startStagingHosts } from '../fixtures/docker/staging-hosts.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

async function explainOn(
  members: readonly object[],
  env: Readonly<Record<string, string>>,
  ...words: string[]
) {
  using folder = temporaryFolder();
  writeFileSync(join(folder.path, 'prod.yaml'), JSON.stringify({ members }));
  const { exitCode, stdout, stderr } = await drill(
    ['explain', '--on', 'prod.yaml', '--json', ...words],
    { cwd: folder.path, env },
  );
  expect(stderr).toBe('');
  const json = JSON.parse(stdout) as ReturnType<typeof explanationJson>;
  const { mode } = statSync(join(folder.path, dirname(json.page ?? ''), 'logs'));
  return { exitCode, ...json, mode: mode & 0o777 };
}

test('fetches all starts of a container, and names a member whose log it cannot fetch', async () => {
  await using etcd = await startSingleEtcd();
  await docker(['stop', etcd.containerId]);
  await etcd.start();
  const members = [{ container: etcd.containerId }, { container: 'explain-no-such-container' }];
  const explanation = await explainOn(members, {});
  expect(explanation).toMatchObject({
    exitCode: 1,
    mode: 0o700,
    incidents: [{ cause: 'stopped' }],
  });
  expect(explanation.timeline.filter(({ kind }) => kind === 'start')).toHaveLength(2);
  expect(explanation.gaps.map(({ code }) => code)).toContain('not-fetched');
});

test('fetches the journals of hosts, with what systemd says', { timeout: 600_000 }, async () => {
  await using hosts = await startStagingHosts('explained');
  const members = hosts.names.map((host, index) => ({ host, endpoint: hosts.addresses[index] }));
  const [, victim = ''] = hosts.names;
  const since = new Date().toISOString();
  await docker(['exec', victim, 'systemctl', 'kill', '--signal=KILL', 'etcd']);
  await until('the exit in the journal', 30_000, async () => {
    const journal = await docker(['exec', victim, 'journalctl', '-u', 'etcd', '-n', '200']);
    return journal.includes('status=9/KILL') || undefined;
  });
  const explanation = await explainOn(members, hosts.env, '--since', since);
  expect(explanation.incidents).toContainEqual(
    expect.objectContaining({ cause: 'crash', members: [victim] }),
  );
  expect(explanation).toMatchObject({ exitCode: 1, gaps: [] });
  expect(explanation.members.map(({ name }) => name)).toEqual(hosts.names);
});
