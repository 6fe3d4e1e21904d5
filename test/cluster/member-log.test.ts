import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { openMemberLog, type Output } from '../../src/cluster/member-log.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';

test('waits for the last words of etcd even if the machine stalls meanwhile', async () => {
  const log = openMemberLog('m1', undefined, () => 0, () => undefined); // oxfmt-ignore
  const output = new PassThrough();
  await log.follow(async (stdout) => {
    output.pipe(stdout, { end: false });
    return output;
  });
  setTimeout(() => {
    const startedMs = performance.now();
    while (performance.now() < startedMs + 1200); // blocks this process
    setTimeout(() => output.end('panic: no space left on device\n'), 50);
  });
  expect(await log.lastWords()).toBe('panic: no space left on device');
});

test('the excerpt has no lines of an earlier start', async () => {
  const log = openMemberLog('m1', undefined, () => 0, () => undefined); // oxfmt-ignore
  for (const line of ['panic: no space left on device', 'failed to verify flags']) {
    await log.follow(async (stdout) => {
      const output = new PassThrough().end(`${line}\n`);
      output.pipe(stdout, { end: false });
      return output;
    });
    await log.lastWords();
  }
  expect(log.excerpt()).toEqual(['failed to verify flags']);
});

const printing =
  (lines: readonly string[]): Output =>
  async (stdout) => {
    const output = new PassThrough().end(`${lines.join('\n')}\n`);
    output.pipe(stdout, { end: false });
    return output;
  };

const [fatal, asked] = ['panic: x', '{"level":"info","msg":"received signal; shutting down"}'];
const ofHelper = '{"level":"fatal","msg":"agent: canceled","stacktrace":"main.main"}';
const ofEtcd = '{"level":"fatal","msg":"x","stacktrace":"go.etcd.io/etcd/etcdmain.Main"}';

test.for([
  [[ofHelper, 'closed'], 100, 'closed'],
  [['closed', ofHelper], 100, 'agent: canceled'],
  [['ready', ofEtcd.slice(0, -9)], 100, ofEtcd.slice(0, -9)],
  [['closed', '{"level":"fatal","message":"agent: canceled"}'], 100, 'closed'],
  [[ofHelper, ofEtcd, 'closed'], 100, '{"level":"fatal","msg":"x"}'],
  [[fatal, asked, 'closed'], 8000, 'closed'],
  [[fatal, asked, 'closed'], 100, fatal],
  [[asked, fatal, 'closed'], 8000, fatal],
] as const)('the last words in %j, %i ms apart, are "%s"', async ([lines, apartMs, last]) => {
  let t = 0;
  const log = openMemberLog('m1', undefined, () => (t += apartMs), () => undefined); // oxfmt-ignore
  await log.follow(printing(lines));
  expect(await log.lastWords()).toBe(last);
});

test.for([
  ['/db/etcd-tmp', true, [7]],
  ['/db/etcd-tmp', false, [5, 7]],
  ['/db/etcd', true, [5, 7]],
] as const)(
  'after a start in %s, forced: %s, the terms are %j',
  async ([folder, isForced, terms]) => {
    const start = (path: string, forced: boolean) =>
      JSON.stringify({
        msg: 'starting an etcd server',
        'data-dir': path,
        'force-new-cluster': forced,
      });
    const lines = [
      start(folder, isForced),
      'a became leader at term 5',
      start('/db/etcd', false),
      'a became leader at term 7',
    ];
    const events: JournalEvent[] = [];
    const log = openMemberLog('m1', undefined, () => 0, (event) => events.push(event)); // oxfmt-ignore
    await log.follow(printing(lines));
    await log.lastWords();
    expect(events).toMatchObject(terms.map((term) => ({ type: 'elected', term })));
  },
);

test('a repair reaches the journal after any number of warnings', async () => {
  const messages: string[] = [];
  const log = openMemberLog(
    'm1',
    undefined,
    () => 0,
    (event) => messages.push('message' in event ? event.message : ''),
  );
  const output = new PassThrough();
  await log.follow(async (stdout) => output.on('data', (chunk) => stdout.write(chunk)));
  output.end(
    `${'{"level":"warn","msg":"slow"}\n'.repeat(201)}{"level":"info","msg":"repaired WAL"}\npanic: x\n`,
  );
  await log.lastWords();
  expect(messages).toEqual([...Array<string>(200).fill('slow'), 'repaired WAL', 'panic: x']);
});

test('reads elections and last words in a log with `--log-format=console`', async () => {
  const events: JournalEvent[] = [];
  const log = openMemberLog('m1', undefined, () => 0, (event) => events.push(event)); // oxfmt-ignore
  const at = '2027-01-01T18:45:11.143685Z';
  await log.follow(
    printing([
      `${at}\tinfo\traft\tv3@v3.7.0/raft.go:970\t8e9e became leader at term 2`,
      `${at}\twarn\tembed/etcd.go:1\tslow\t{"took": 1s}`,
      `${at}\tfatal\tetcdmain/etcd.go:157\tdiscovery failed\t{"error": "walpb: crc mismatch"}`,
      'runtime.main',
      '\truntime/proc.go:290',
    ]),
  );
  expect(await log.lastWords()).toMatch(/^\{"level":"fatal".*"error":"walpb: crc mismatch"\}$/);
  expect(events).toMatchObject([
    { type: 'elected', term: 2 },
    { level: 'warn', message: 'slow' },
    { level: 'fatal', message: 'discovery failed: walpb: crc mismatch' },
  ]);
});

test('counts an election once if both outputs have it, and again after a restore', async () => {
  const events: JournalEvent[] = [];
  const log = openMemberLog('m1', undefined, () => 0, (event) => events.push(event)); // oxfmt-ignore
  const at = (ts: string) =>
    JSON.stringify({ level: 'info', ts, msg: 'a became leader at term 2' });
  await log.follow(printing([at('10:00'), at('10:00'), at('10:05')]));
  await log.lastWords();
  expect(events).toHaveLength(2);
});
