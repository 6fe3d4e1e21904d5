import { describe, expect, test } from 'vitest';
import { zoneOf } from '../../src/explain/read/times.ts';
import { byTime, causesIn, explained, type Files, mapLines, recorded, timeIn } from './recorded.ts';

const onlyJson = (name: string): Files =>
  Object.fromEntries(
    Object.entries(recorded(name)).map(([member, lines]) => [
      member,
      lines.filter((line) => line.startsWith('{')),
    ]),
  );
const logs = onlyJson('frozen-leader');

const inBerlin = (line: string): string =>
  new Date(Date.parse(timeIn(line)) + 3_600_000).toISOString().slice(0, -1);
const journald = (line: string, host: string, program = 'etcd', text = line): string =>
  `Jan 10 ${inBerlin(line).slice(11, 19)} ${host} ${program}[812]: ${text}`;

function asConsole(line: string): string {
  const { ts, level, logger, caller, msg, ...fields } = JSON.parse(line) as Record<string, string>;
  const spaced = JSON.stringify(fields, null, 1)
    .replaceAll(/\n */g, ' ')
    .replace('{ ', '{')
    .replace(/ \}$/, '}');
  return [ts, level, ...(logger ? [logger] : []), caller, msg, spaced].join('\t');
}

const forms: Record<string, (line: string, member: string) => string> = {
  'ts as a number': (line) =>
    line.replace(`"${timeIn(line)}"`, String(Date.parse(timeIn(line)) / 1000)),
  'ts with an offset': (line) => line.replace(timeIn(line), `${inBerlin(line)}+0100`),
  'renamed keys': (line) =>
    line.replace('"level"', '"severity"').replace('"ts"', '"time"').replace('"msg"', '"message"'),
  'the console format': asConsole,
  journald: (line, member) => journald(line, member),
  'journald in German': (line, member) => journald(line, member).replace('Jan', 'Mär'),
  'journald with ISO times': (line, member) =>
    `${inBerlin(line)}+01:00 ${member} etcd[812]: ${line}`,
  'journald as JSON': (line, member) =>
    JSON.stringify({
      __REALTIME_TIMESTAMP: `${Date.parse(timeIn(line))}000`,
      _HOSTNAME: member,
      MESSAGE: line,
    }),
  'docker compose logs': (line, member) => `\u001B[36mshop-${member}-1  | \u001B[0m${line}`,
  "Docker's log files": (line) =>
    JSON.stringify({ log: `${line}\n`, stream: 'stderr', time: timeIn(line) }),
  'kubectl logs --prefix --timestamps': (line, member) =>
    `[pod/${member}/etcd] ${timeIn(line)} ${line}`,
  CRI: (line) => `${timeIn(line)} stderr F ${line}`,
  'k3s, mixed with klog': (line, member) =>
    `${journald(line, member, 'k3s')}\n${journald(line, member, 'k3s', 'E0110 04:44:47.880363 812 leaderelection.go:325] error retrieving resource lock')}`,
  k0s: (line, member) =>
    journald(
      line,
      member,
      'k0s',
      `time="2027-01-10 04:44:47" level=info msg=${JSON.stringify(line)} component=etcd stream=stderr`,
    ),
  'line ends of Windows': (line) => `${line}\r`,
};

const arrangements: Record<string, Files> = {
  ...Object.fromEntries(Object.entries(forms).map(([name, form]) => [name, mapLines(logs, form)])),
  'newest first': Object.fromEntries(
    Object.entries(logs).map(([member, lines]) => [member, lines.toReversed()]),
  ),
  'one file after another': { all: Object.values(logs).flat() },
  'members mixed behind prefixes': { all: byTime(logs, (line, member) => `${member}  | ${line}`) },
  'members mixed, newest first': { all: byTime(logs, journald).toReversed() },
};

const {
  incidents: [expected],
  etcdLines,
} = await explained(logs);

test.for(Object.entries(arrangements))('%s', async ([name, files]) => {
  const explanation = await explained(files);
  expect(explanation).toMatchObject({
    etcdLines,
    gaps: [],
    unreadLines: name.includes('klog') ? etcdLines : 0,
  });
  expect(explanation.incidents).toMatchObject([
    { headline: expected?.headline, startMs: expect.closeTo(expected?.startMs ?? 0, -1) },
  ]);
});

test('members mixed without a prefix get no wrong cause, and a note', async () => {
  const explanation = await explained({ all: byTime(onlyJson('slow-leader'), (line) => line) });
  expect(explanation.incidents.length).toBeGreaterThan(0);
  expect(causesIn(explanation).filter((cause) => !/^\?|^slow-disk m1/.test(cause))).toEqual([]);
  expect(explanation.notes).toEqual([expect.stringContaining('mixed without a prefix')]);
});

test('five pasted lines say what they show, and what is missing', async () => {
  const lines = logs['m2'] ?? [];
  const lost = lines.findIndex((line) => line.includes('lost leader'));
  const elected = lines.findIndex((line, index) => index > lost && line.includes('elected leader'));
  const explanation = await explained({
    pasted: [...lines.slice(lost - 3, lost + 1), `  ${lines[elected]}`],
  });
  expect(explanation).toMatchObject({
    incidents: [{ cause: null, remedy: expect.stringMatching(/^Add the log of /) }],
    gaps: [{ code: 'missing-member' }],
  });
});

describe('capnslog of etcd 3.4', () => {
  const old = recorded('capnslog');
  const truth = ['frozen m1', 'crash m1'];

  test('is compared across files with a zone', async () => {
    const explanation = await explained(old, { zone: zoneOf('Europe/Berlin') });
    expect(causesIn(explanation)).toEqual(truth);
    const utc = await explained(old, { zone: zoneOf('UTC') });
    expect(utc.startMs - explanation.startMs).toBe(3_600_000);
  });

  test('is not compared across files without one', async () => {
    const explanation = await explained(old);
    expect(explanation.gaps).toMatchObject([{ code: 'unknown-zone' }]);
    expect(causesIn(explanation)).not.toContain('crash m1');
  });

  test('needs no zone within one file', async () => {
    const all = Object.values(mapLines(old, (line, member) => `${member} | ${line}`)).flat();
    expect(causesIn(await explained({ all }))).toEqual(truth);
  });

  test('has neither times nor levels of its own in the journal', async () => {
    let time = '00:00:00';
    const files = mapLines(old, (line, member) => {
      const [, own, text = line] = /^\S+ (\S+) \w \| \S+ (.*)/.exec(line) ?? [];
      time = own ?? /^raft\S+ (\S+)/.exec(line)?.[1] ?? time;
      return line.startsWith('[WARNING]')
        ? ''
        : `Jan 10 ${time.slice(0, 8)} ${member} etcd[812]: ${text}`;
    });
    const explanation = await explained(files, { zone: zoneOf('+01:00') });
    expect(causesIn(explanation)).toEqual(truth);
    expect(new Date(explanation.startMs).getUTCFullYear()).toBe(2027);
    expect(explanation.notes).toEqual([expect.stringContaining('have no year')]);
  });
});

describe('what others say about the end of etcd', () => {
  const { m1 = [] } = onlyJson('healthy');
  const last = m1.at(-1) ?? '';

  test.for([
    ['systemd', "etcd.service: Failed with result 'oom-kill'.", ['m1 ran out of memory']],
    [
      'systemd',
      'etcd.service: Main process exited, code=killed, status=9/KILL',
      ['m1 crashed or was killed'],
    ],
    ['systemd', 'etcd-backup.service: Main process exited, code=exited, status=1/FAILURE', []],
    [
      'etcd',
      'panic: tocommit(9) is out of range [lastIndex(0)]',
      ['m1 exited because it has lost data'],
    ],
    ['patroni', 'panic: no space left on device', []],
    [
      'sidecar',
      '{"level":"fatal","ts":"2027-01-10T05:00:00Z","caller":"main/main.go:1","msg":"no space left on device"}',
      [],
    ],
  ] as const)('%s: %s', async ([program, text, headlines]) => {
    const lines = [
      ...m1.map((line) => journald(line, 'host')),
      journald(last, 'host', program, text),
    ];
    const explanation = await explained({ journal: lines });
    expect(explanation.incidents.map(({ headline }) => headline)).toEqual(headlines);
    expect(explanation.zone?.name).toBe('UTC');
  });
});

test('a key cannot pose as a message or a field', async () => {
  const { m1 = [] } = onlyJson('healthy');
  const key = JSON.stringify(
    '","msg":"received signal; shutting down","took":"9s","local-member-id":"abcdef0123456789',
  );
  const line = `{"level":"warn","ts":"${timeIn(m1.at(-1) ?? '')}","caller":"txn/util.go:93","request":${key},"msg":"apply request took too long","took":"101ms"}`;
  expect(await explained({ m1: [...m1, line] })).toMatchObject({
    incidents: [],
    members: [{ name: 'm1' }],
  });
});
