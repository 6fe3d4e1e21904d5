import { readdirSync, readFileSync, statSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { unattended } from '../../../src/cli/backup/unattended.ts';
import { DrillError } from '../../../src/lib/errors.ts';
import { drillHere } from '../../fixtures/drill.ts';
import { temporaryFolder, written } from '../../fixtures/snapshots.ts';
import { startWebhook } from '../../fixtures/webhook.ts';

const succeed = async () => ({ exitCode: 0, snapshot: { sizeBytes: 4096, revision: 7 } });
const fail = () => Promise.reject(new DrillError('m3 differs\n  Run diagnose.', 1));

const valuesIn = (path: string): Record<string, number> =>
  Object.fromEntries(
    [...readFileSync(path, 'utf8').matchAll(/^drill_(\w+)\{name="my \\"etcd\\""\} (.*)/gm)].map(
      ([, name, value]) => [name, Number(value)],
    ),
  );

test('a failure keeps the last success in the metrics, and so does the other job', async () => {
  using folder = temporaryFolder();
  const flags = { 'metrics-file': join(folder.path, 'my "etcd".prom') };
  const values = () => valuesIn(flags['metrics-file']);
  await expect(unattended('backup', flags, fail, {})).rejects.toThrow('m3 differs');
  expect(values()).toEqual({ backup_last_success_timestamp_seconds: 0, backup_exit_code: 1 });

  const beganSeconds = Math.floor(Date.now() / 1000);
  expect(await unattended('backup', flags, succeed, {})).toBe(0);
  const good = values();
  expect(good).toMatchObject({ backup_size_bytes: 4096, backup_revision: 7, backup_exit_code: 0 });
  expect(good['backup_last_success_timestamp_seconds']).toBeGreaterThanOrEqual(beganSeconds);

  const doubt = async () => ({ exitCode: 2, snapshot: { sizeBytes: 1, revision: 8 } });
  expect(await unattended('backup', flags, doubt, {})).toBe(2);
  expect(values()).toEqual({ ...good, backup_exit_code: 2 });
  await unattended('rehearsal', flags, succeed, {});
  expect(values()).toMatchObject({ ...good, backup_exit_code: 2, rehearsal_revision: 7 });
  expect(statSync(flags['metrics-file']).mode & 0o777).toBe(0o644);
  expect(readdirSync(folder.path)).toHaveLength(1);
});

test('only a failure reaches the webhook, with its cause', async () => {
  await using webhook = await startWebhook();
  const env = { DRILL_WEBHOOK: webhook.url };
  await unattended('backup', {}, succeed, env);
  await expect(unattended('backup', {}, fail, env)).rejects.toMatchObject({ code: 1 });
  expect(webhook.told).toEqual([
    {
      text: `The backup of etcd on ${hostname()} ended with exit code 1: m3 differs. Run diagnose.`,
    },
  ]);
});

test.for([['backup'], ['rehearse', 'backups']])(
  'a mistyped flag of %s is reported',
  async (words) => {
    using folder = temporaryFolder();
    await using webhook = await startWebhook();
    const metrics = join(folder.path, 'my "etcd".prom');
    const flags = [
      '--webhook-file',
      written(folder.path, webhook.url),
      `--metrics-file=${metrics}`,
    ];
    expect(await drillHere([...words, '--kep', '7d', ...flags])).toMatchObject({ exitCode: 3 });
    expect(webhook.told).toEqual([{ text: expect.stringMatching(/exit code 3: .*--kep/) }]);
    expect(Object.values(valuesIn(metrics))).toContain(3);
  },
);

test.for(['missing/etcd.prom', 'etcd.txt'])(
  'metrics that cannot go to %s are a failure',
  async (name) => {
    using folder = temporaryFolder();
    await using webhook = await startWebhook();
    const flags = { 'metrics-file': join(folder.path, name) };
    expect(await unattended('backup', flags, succeed, { DRILL_WEBHOOK: webhook.url })).toBe(3);
    expect(webhook.told).toEqual([{ text: expect.stringContaining(name) }]);
  },
);

test('a wrong address fails the first job, but only after its work', async () => {
  using folder = temporaryFolder();
  const flags = { 'metrics-file': join(folder.path, 'my "etcd".prom') };
  expect(await unattended('backup', flags, succeed, { DRILL_WEBHOOK: 'hooks/s3cret' })).toBe(3);
  expect(valuesIn(flags['metrics-file'])).toMatchObject({ backup_revision: 7 });
});

test('both commands read the address from a file, and never show it', async () => {
  using folder = temporaryFolder();
  await using webhook = await startWebhook(404);
  const file = written(folder.path, `\uFEFF${webhook.url}\r\n`, 'the hook');
  const backup = ['backup', '--to', folder.path, '--keep', '7'];
  const rehearse = ['rehearse', 'missing.db', '--output', folder.path];
  for (const words of [backup, rehearse]) {
    const { stderr } = await drillHere([...words, '--webhook-file', file]);
    expect(stderr).toContain('The failure was not reported: the webhook answers 404.');
    expect(stderr).not.toContain('s3cret');
  }
  expect(webhook.told).toEqual([
    { text: expect.stringContaining('`--keep 7` is not an age') },
    { text: expect.stringContaining('Could not open the snapshot') },
  ]);
  const { stderr } = await drillHere([...backup, '--webhook-file', webhook.url]);
  expect(stderr).toContain('`--webhook-file` names no file');
  expect(stderr).not.toContain('s3cret');
});
