import { describe, expect, test } from 'vitest';
import { repeated } from '../../src/explain/explain.ts';
import {
  byTime,
  causesIn,
  explained,
  type Files,
  later,
  mapLines,
  recorded,
  repeatedEvery,
  timeIn,
  withoutStarts,
} from './recorded.ts';

/** What the journal of each run says. */
const runs = Object.entries({
  healthy: [],
  'stalled-leader': ['slow-disk m1'],
  'slow-leader': ['slow-disk m1'],
  'frozen-leader': ['frozen m1'],
  'frozen-follower': ['frozen m2'],
  'cut-leader': ['cut-link m1'],
  'cut-follower': ['cut-link m3'],
  'killed-leader': ['crash m1'],
  'stopped-leader': ['stopped m1'],
  'full-disk': ['full-disk m1'],
  quota: ['quota'],
  'damaged-log': ['crash m3', 'damaged-data m3'],
  certificates: ['certificates m2'],
  clocks: ['clocks m1'],
  defragmentation: ['defragmentation m1'],
  'large-requests': ['large-requests m1'],
});

/** Causes that did not happen. A member that exits has crashed, as far as its peers can tell, and a link has two ends. */
async function wrongCauses(files: Files, truth: readonly string[]): Promise<string[]> {
  const { incidents } = await explained(files);
  const isTrue = (said: string): boolean =>
    truth.some((cause) => [cause, cause.replace('full-disk', 'crash')].includes(said));
  return incidents.flatMap(({ cause, members }) => {
    const said = members.length === 0 ? [cause] : members.map((member) => `${cause} ${member}`);
    const isRight =
      cause === 'cut-link'
        ? said.some((each) => isTrue(String(each)))
        : said.every((each) => isTrue(String(each)));
    const isUnplaced = members.length === 0 && truth.some((each) => each.startsWith(String(cause)));
    return cause === null || isRight || isUnplaced ? [] : said.join();
  });
}

test('a leader that is starved of CPU logs a slow sync, but has no slow disk', async () => {
  const logs = recorded('starved-leader');
  expect(logs.m1.filter((line) => line.includes('slow fdatasync'))).toHaveLength(1);
  expect(causesIn(await explained(logs))).toEqual(['?']);
});

test('a lost quorum is still explained after a restore has given the members new ids', async () => {
  const sinceMs = Date.parse('2027-01-10T08:00Z');
  const explanation = await explained(recorded('restored'), { sinceMs });
  expect(causesIn(explanation)).toEqual(['stopped etcd3', 'stopped etcd2', 'stopped etcd1']);
  expect(explanation.incidents[0]?.headline).toMatch(/^No leader for 29\.\d s\./);
  // Each log begins late once, and not again at the restore.
  expect(explanation.gaps.map(({ code }) => code)).toEqual(Array(3).fill('missing-time'));
});

test('a quiet follower is not frozen because the probes of a starved leader time out', async () => {
  expect(causesIn(await explained(recorded('starved-prober')))).toEqual(['?']);
});

describe.each(runs)('%s', (name, truth) => {
  const logs = recorded(name);

  test('has its cause, and no other incident', async () => {
    const explanation = await explained(logs);
    expect(causesIn(explanation)).toEqual(truth);
    expect(explanation.gaps).toEqual([]);
  });

  test('gets no wrong cause from a part of the members', async () => {
    for (const [member, lines] of Object.entries(logs)) {
      const others = Object.entries(logs).filter(([other]) => other !== member);
      expect(await wrongCauses({ [member]: lines }, truth), `only ${member}`).toEqual([]);
      expect(await wrongCauses(Object.fromEntries(others), truth), `without ${member}`).toEqual([]);
    }
  });

  test('gets no wrong cause if members are mixed without a prefix', async () => {
    const unnamed = truth.map((cause) => cause.replace(/ m\d$/, ' an unknown member'));
    for (const files of [logs, withoutStarts(logs)]) {
      const { incidents } = await explained({ all: byTime(files, (line) => line) });
      const causes = incidents.flatMap(({ cause }) => cause ?? []);
      expect(causes.filter((cause) => !truth.some((each) => each.startsWith(cause)))).toEqual([]);
    }
    const all = byTime(logs, (line) => line);
    expect(await wrongCauses({ all }, [...truth, ...unnamed])).toEqual([]);
  });

  test('has the same incidents if every log is there twice', async () => {
    const copies = Object.entries(logs).map(([member, lines]) => [`${member}.1`, lines] as const);
    expect(causesIn(await explained({ ...logs, ...Object.fromEntries(copies) }))).toEqual(truth);
  });

  test('gets no wrong cause if a clock differs and etcd has not noticed', async () => {
    for (const skewed of Object.keys(logs))
      for (const byMs of [-900, 900, -4000, 4000, 90_000]) {
        const files = mapLines(logs, (line, member) =>
          member === skewed ? later(line, byMs) : line,
        );
        expect(await wrongCauses(files, truth), `${skewed} by ${byMs} ms`).toEqual([]);
      }
  });

  test('gets no wrong cause without starts, or with only warnings', async () => {
    const warnings = mapLines(logs, (line) => (line.startsWith('{"level":"info"') ? '' : line));
    for (const files of [withoutStarts(logs), warnings]) {
      const causes = (await explained(files)).incidents.flatMap(({ cause }) => cause ?? []);
      expect(causes.filter((cause) => !truth.some((each) => each.startsWith(cause)))).toEqual([]);
    }
  });
});

test('a frozen leader is not blamed for its disk, and the lines that show it are named', async () => {
  const logs = recorded('frozen-leader');
  const [incident] = (await explained(logs)).incidents;
  expect(incident).toMatchObject({
    headline: 'No leader for 1.01 s. m1 (leader) was frozen for 6.9 s',
    why: expect.stringContaining('are an effect'),
  });
  const lines = incident?.evidence.map(({ source, line }) => logs[source as 'm1'][line - 1]);
  expect(lines).toContainEqual(expect.stringContaining('lost leader'));
});

test('a member that was quiet for hours before it froze was not frozen for hours', async () => {
  const logs = recorded('frozen-follower');
  const lastMs =
    Date.parse(timeIn(logs.m2.findLast((line) => line.includes('published local member')) ?? '')) +
    2000;
  const files = mapLines(logs, (line) =>
    Date.parse(timeIn(line)) < lastMs ? later(line, -5 * 3_600_000) : line,
  );
  const { incidents } = await explained(files);
  expect(incidents.map(({ cause }) => cause)).toEqual(['frozen']);
  expect(incidents.map(({ startMs, endMs }) => endMs - startMs < 8000)).toEqual([true]);
});

test('a cut member with a long election timeout is silent, but not frozen', async () => {
  const logs = mapLines(recorded('cut-leader'), (line, member) => {
    const isOfLinks = /rafthttp\/(?:stream|peer_status)|starting an etcd|added member/.test(line);
    return member === 'm1' && !isOfLinks
      ? ''
      : line.replace('"election-timeout":"1s"', '"election-timeout":"10s"');
  });
  expect(await wrongCauses(logs, ['cut-link m1'])).toEqual([]);
});

test('a lasting difference of a clock is taken out before logs are compared', async () => {
  const logs = recorded('killed-leader');
  const id = /"local-member-id":"(\w+)"/.exec(logs.m1.join())?.[1];
  const drift = (after: string): string =>
    `{"level":"warn","ts":"${timeIn(after)}","caller":"rafthttp/probing_status.go:82","msg":"prober found high clock drift","remote-peer-id":"${id}","clock-drift":"5m0.01s","rtt":"1ms"}`;
  const reporting = (lines: string[]): string[] => [...lines, drift(lines.at(-1) ?? '')];
  const m1 = logs.m1.map((line) => later(line, -300_000));
  const explanation = await explained({ m1, m2: reporting(logs.m2), m3: reporting(logs.m3) });
  expect(causesIn(explanation)).toEqual(['crash m1', 'clocks m1']);
});

describe('single lines', () => {
  const sync = recorded('slow-leader').m1.find((line) => line.includes('slow fdatasync')) ?? '';
  const long = sync.replace(/"took":"[^"]*"/, '"took":"4s"');
  const drift =
    Object.values(recorded('clocks'))
      .flat()
      .find((line) => line.includes('clock drift')) ?? '';
  const blame =
    recorded('frozen-leader').m1.find((line) => line.includes('likely from slow disk')) ?? '';

  test.for([
    ['one slow sync may be a frozen process', [long], ['?']],
    [
      'several are a slow disk',
      [0, 5000, 9000].map((byMs) => later(long, byMs)),
      ['slow-disk pasted'],
    ],
    ['one clock difference may be a slow answer', [drift], []],
    ['"likely from slow disk" shows nothing', [blame, later(blame, 3000)], []],
  ] as const)('%s', async ([, pasted, causes]) => {
    expect(pasted).not.toContain('');
    expect(causesIn(await explained({ pasted }))).toEqual(causes);
  });
});

test('of several faults in a row, each keeps its own election', async () => {
  const { incidents } = await explained(recorded('kills-and-cuts'));
  const told = incidents.map(
    ({ cause, members, noLeaderMs }) =>
      `${cause} ${members.join()} ${Math.round(noLeaderMs / 1000)}`,
  );
  expect(told).toMatchInlineSnapshot(`
    [
      "crash m1 1",
      "null  1",
      "crash m1 0",
      "cut-link m2 1",
      "crash m1 1",
      "cut-link m3 0",
      "null  1",
    ]
  `);
});

test('slow requests are an incident only if they last', async () => {
  const line =
    recorded('large-requests').m2.find((each) =>
      /took too long","took":"\d{3}\.\d+ms/.test(each),
    ) ?? '';
  const every = (ms: number) => ({
    m2: Array.from({ length: 300 }, (_, nth) => later(line, nth * ms)),
  });
  expect(causesIn(await explained(every(3000)))).toEqual([]);
  expect((await explained(every(400))).incidents).toMatchObject([
    { cause: null, headline: 'Requests were slow on m2 for 2 min. The logs do not show why' },
  ]);
});

test('a cause that returns every night is told once', async () => {
  const nights = repeatedEvery(withoutStarts(recorded('slow-leader')), 86_400_000, 3);
  const { incidents } = await explained(nights);
  expect(repeated(incidents).map(({ worst, all }) => [worst.cause, all.length])).toEqual([
    ['slow-disk', 3],
  ]);
});

test('the timeline has starts, leaders, ends and lost links, and no changes that a start replays', async () => {
  const { timeline } = await explained(recorded('stopped-leader'));
  const texts = timeline.map(({ text }) => text);
  expect(texts).toEqual(
    expect.arrayContaining([
      'm1 started with etcd 3.7.5',
      'm1 was the leader in term 2',
      'm1 was stopped by a signal',
      'm2 was handed the leadership in term 3',
      'm1 was not reached by m3',
    ]),
  );
  expect(timeline.filter(({ kind }) => kind === 'membership' || kind === 'no-leader')).toEqual([]);
});

test.for([
  ['healthy', 'compaction'],
  ['healthy', 'defragmentation'],
  ['quota', 'alarm'],
  ['killed-leader', 'no-leader'],
] as const)('the timeline of %s has the kind %s', async ([name, kind]) => {
  expect((await explained(recorded(name))).timeline.map((each) => each.kind)).toContain(kind);
});

test('a member that is added, removed and gone is in the timeline, and is no incident', async () => {
  const logs = recorded('healthy');
  const added = logs.m1.find((line) => line.includes('"added member"')) ?? '';
  const at = (line: string, afterMs: number) =>
    later(line.replace(timeIn(line), timeIn(logs.m1.at(-1) ?? '')), afterMs);
  const joins = added
    .replace(/"added-peer-id":"\w+"/, '"added-peer-id":"abcdef0123456789"')
    .replace(/\/\/[\d.]+:/, '//m4:');
  const leaves = joins
    .replace('added member', 'removed member')
    .replace('added-peer-id', 'removed-remote-peer-id');
  const explanation = await explained({
    ...logs,
    m1: [...logs.m1, at(joins, 1000), at(leaves, 30_000)],
  });
  const changes = explanation.timeline.filter(({ kind }) => kind === 'membership');
  expect(changes.map(({ text }) => text)).toEqual([
    'abcdef0123456789 was added',
    'abcdef0123456789 was removed',
  ]);
  expect(explanation).toMatchObject({ incidents: [], gaps: [] });
});
