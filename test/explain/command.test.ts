import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync, zstdCompressSync } from 'node:zlib';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import type { explanationJson } from '../../src/cli/explain/explanation-json.ts';
import { drill, drillHere } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { type Files, mapLines, recorded } from './recorded.ts';

const folder = temporaryFolder();
afterAll(() => folder[Symbol.dispose]());
const output = ['--output', join(folder.path, 'reports')];

function saved(name: string, files: Files, pack = (text: string): Buffer | string => text): string {
  const path = join(folder.path, name);
  mkdirSync(path);
  for (const [file, lines] of Object.entries(files))
    writeFileSync(join(path, `${file}.log`), pack(`${lines.join('\n')}\n`));
  return path;
}

async function explain(...words: string[]) {
  const { exitCode, stdout, stderr } = await drillHere(['explain', ...words, '--json', ...output]);
  const json = JSON.parse(stdout || '{}') as ReturnType<typeof explanationJson>;
  return { exitCode, stdout, stderr, ...json };
}

const killed = recorded('killed-leader');
const healthy = saved('healthy', recorded('healthy'));
const plain = saved('logs of last night', killed);
const crash = { exitCode: 1, incidents: [{ cause: 'crash', members: ['m1'] }], gaps: [] };

test('prints each incident with its lines and what to do', async () => {
  const { exitCode, stdout } = await drillHere(['explain', plain, ...output]);
  expect(exitCode).toBe(1);
  expect(stdout.replaceAll(`${plain}/`, '').replace(/Timeline: .*/, '')).toMatchInlineSnapshot(`
    "3 members, etcd 3.7.5, 2027-01-10 03:45 to 2027-01-10 03:45 UTC: 1 incident

    03:45:12  No leader for 1 s. m1 (leader) crashed or was killed, and started again after 3.75 s
              Its process ended, and etcd logged neither a signal nor a fatal error.
              m1.log:117
              m2.log:94
              m3.log:98
              Look in the log of its host for a lack of memory, a reboot or a \`kill -9\`.

    Read 464 lines of etcd, and left out 3 that are not etcd's or cannot be read.
    "
  `);
});

test.for([
  ['gzip', (text: string) => gzipSync(text)],
  ['zstd', (text: string) => zstdCompressSync(text)],
  ['UTF-16', (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le')],
] as const)('reads %s, whatever the name is', async ([name, pack]) => {
  expect(await explain(saved(name, killed, pack))).toMatchObject(crash);
});

test('reads archives with packed files in them', async () => {
  const packed = saved('inner', killed, (text) => gzipSync(text));
  const tar = join(folder.path, 'logs.tgz');
  await execa('tar', ['-czf', tar, '-C', packed, '.']);

  expect(await explain(tar)).toMatchObject(crash);
  expect(await explain('test/explain/logs/killed-leader.zip')).toMatchObject(crash);
});

test('joins rotated files, and reads a linked file once', async () => {
  const path = saved('rotated', { ...killed, m1: killed.m1.slice(5) });
  writeFileSync(join(path, 'm1.log.1.gz'), gzipSync(killed.m1.slice(0, 5).join('\n')));
  symlinkSync(join(path, 'm2.log'), join(path, 'same.log'));
  symlinkSync(join(path, 'gone'), join(path, 'dangling.log'));
  const { etcdLines, members } = await explain(plain);
  expect(await explain(path)).toMatchObject({ ...crash, etcdLines, members });
});

test('joins the files that etcd has rotated itself', async () => {
  const lines = recorded('healthy').m1.filter((line) => line.includes('scheduled compaction'));
  const path = saved('rotated by etcd', { 'etcd-2027-01-09T02-00-00.000': lines, etcd: lines });
  expect((await explain(path)).members).toMatchObject([{ name: 'etcd' }]);
});

test('`--since` asks for the time until now', async () => {
  const old = mapLines(recorded('healthy'), (line) => line.replace('"ts":"2027', '"ts":"2020'));
  const path = saved('old', old);
  const { from } = await explain(path);
  expect(await explain(path, '--since', from)).toMatchObject({
    exitCode: 2,
    gaps: Array.from({ length: 3 }, () => ({ text: expect.stringContaining('ends at') })),
  });
});

test('reads a pipe', async () => {
  const input = Object.values(killed).flat().join('\n');
  const { stdout } = await drill(['explain', '-', '--json', ...output], { input });
  expect(JSON.parse(stdout)).toMatchObject({ incidents: crash.incidents });
});

test.for([
  [0, [healthy]],
  [2, [join(healthy, 'm1.log'), join(healthy, 'm2.log')]],
  [2, [healthy, '--since', '2027-01-09']],
  [2, [healthy, '--until', '2027-01-11']],
  [2, [plain, '--since', '2020-01-01', '--until', '2020-01-02 03:00']],
  [0, [plain, '--until', '2027-01-10 04:45:11', '--zone', 'Europe/Berlin']],
] as const)('exits with %i without an incident in %j', async ([code, words]) => {
  expect(await explain(...words)).toMatchObject({ exitCode: code, incidents: [] });
});

test.for([
  [
    [saved('nginx', { access: ['10.0.0.1 - - "GET /" 200', '{"level":"info","ts":1,"msg":"x"}'] })],
    'Found no line of etcd',
  ],
  [[saved('empty', {})], 'There is no log in'],
  [
    [saved('cut', killed, (text) => gzipSync(text).subarray(0, 900))],
    'm1.log: unexpected end of file',
  ],
  [[saved('xz', killed, () => Buffer.from('fd377a585a00', 'hex'))], 'Unpack it'],
  [[join(folder.path, 'missing.log')], 'Cannot read'],
  [[], 'Name either files'],
  [[plain, '--zone', 'Berlin'], '`--zone Berlin` is not a time zone'],
  [[plain, '--since', 'last night'], '`--since last night` is not a time'],
  [[plain, '--since', '1h', '--until', '2h'], 'is not before'],
] as const)('refuses %j', async ([words, message]) => {
  expect(await explain(...words)).toMatchObject({
    exitCode: 3,
    stderr: expect.stringContaining(message),
  });
});

test('neither the page nor the JSON has keys, and names stay text', async () => {
  const logs = mapLines(recorded('large-requests'), (line) =>
    line.replaceAll('"name":"m1"', '"name":"<b>m1"').replaceAll('Name:m1', 'Name:<b>m1'),
  );
  const withPanic = { ...logs, m2: [...(logs['m2'] ?? []), 'panic: cannot apply many/1'] };
  expect(JSON.stringify(logs)).toMatch(/many\/[^]*drill\/load/);
  const { stdout, page, incidents } = await explain(saved('keys', withPanic));
  const html = readFileSync(page ?? '', 'utf8');
  expect(incidents).toHaveLength(2);
  expect(stdout + html).not.toMatch(/many\/|drill\/load/);
  expect(html).toContain('&#60;b&#62;m1');
  expect(html).not.toContain('<b>');
});

test('answers even if it cannot write the page', async () => {
  const { exitCode, stderr } = await drillHere([
    'explain',
    plain,
    '--output',
    join(plain, 'm1.log', 'x'),
  ]);
  expect({ exitCode, stderr }).toEqual({
    exitCode: 1,
    stderr: expect.stringContaining('Cannot write'),
  });
});
