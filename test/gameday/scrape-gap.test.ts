import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, test } from 'vitest';
import type { Condition } from '../../src/gameday/plan.ts';
import { scrapeGap } from '../../src/gameday/scrape-gap.ts';

const rules = [
  { type: 'recording', name: 'errors:rate', query: 'rate(errors[5m])' },
  { name: 'Errors', query: 'errors:rate > 0' },
  { name: 'Page', query: 'count(ALERTS{alertname="Errors"}) > 0' },
];

/** Asks a fake Prometheus. For each second, `own` counts the scraped targets that export `errors`, and `job` those of their job. */
async function gapWith(
  own: readonly number[] | undefined,
  job: readonly number[],
  down: number,
  condition: Condition = { alert: 'Errors' },
  otherJob = [2],
  mayStayDown = false,
) {
  await using server = createServer(({ url = '' }, response) => {
    const asked = new URL(url, 'http://localhost').searchParams.get('query') ?? '';
    // Prometheus keeps `up` for a target that is down.
    const lost =
      asked.endsWith('unless on (job, instance) up') || asked.includes('code') ? 0 : down;
    const ofJob = asked.includes('job="other"') ? otherJob : job;
    // Its targets leave the discovery, so none fails.
    const blind = own?.map(() => 0);
    const ofAll = asked.includes('unless on ()') ? blind : own;
    const counts =
      asked.includes('code="own"') || asked.includes('timestamp(')
        ? [0]
        : asked.includes('ALERTS{alertname')
          ? [0]
          : asked.includes('job=')
            ? ofJob
            : ofAll;
    const result = url.includes('query_range')
      ? counts && [{ values: counts.map((count, t) => [t, `${count}`]) }]
      : asked.includes('count by (job)')
        ? ['etcd', 'other'].map((name) => ({ metric: { job: name }, value: [0, '3'] }))
        : Array.from({ length: asked === 'time()' ? 1 : lost }, () => ({ value: [0, '1000'] }));
    response.end(
      JSON.stringify({ data: url.includes('rules') ? { groups: [{ rules }] } : { result } }),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  return await scrapeGap(
    { prometheus: `http://127.0.0.1:${port}`, ...condition },
    3000,
    mayStayDown,
  );
}

test.for([
  [[3, 3, 4], [], 0, undefined],
  [[0, 0, 1], [], 0, undefined],
  [
    [0, 0, 2],
    [0, 0, 2],
    0,
    /^job: Prometheus scraped no target of errors in the job "etcd" for about 2/,
  ],
  [[3, 2, 2, 3], [], 0, /^some: .* 1 of 3 targets of errors for about 2/],
  [[2, 0, 2], [3, 1, 3], 0, /^job: Prometheus scraped no target of errors for about 1/],
  [[1, 0, 1], [3, 2, 3], 0, /^some: .* 1 of 1 target of errors/],
  [
    [1, 0, 1],
    [1, 0, 1],
    0,
    /^job: Prometheus scraped no target of errors in the job "etcd" for about 1/,
  ],
  [[3, 2, 1, 3], [], 0, /^some: Prometheus did not scrape up to 2 of 3 targets/],
  [[3, 2, 2], [], 1, /^ongoing: Prometheus still cannot scrape 1 of 3 targets of errors$/],
  [undefined, [], 0, /^unknown: the scrapes of errors could not be checked/],
] as const)('scraped targets %j, in the job %j, %d still down', async ([own, job, down, said]) => {
  const gap = await gapWith(own, job, down);
  expect(gap && `${gap.kind}: ${gap.text}`).toEqual(said && expect.stringMatching(said));
});

test('a query that names an alert has the gaps of its rule', async () => {
  const query = 'count(ALERTS{alertname="Errors"}) or vector(0)';
  expect((await gapWith([1, 0, 1], [1, 0, 1], 0, { query }))?.kind).toBe('job');
});

test('an alert that reads another one has its gaps', async () => {
  expect((await gapWith([1, 0, 1], [1, 0, 1], 0, { alert: 'Page' }))?.kind).toBe('job');
});

test.for([
  [
    [5, 3, 5],
    [2, 0, 2],
  ],
  [
    [3, 3, 5],
    [0, 0, 2],
  ],
])('%j targets hide no gap in a job with %j', async ([own, other]) => {
  expect((await gapWith(own, [3, 3, 3], 0, undefined, other))?.text).toContain('the job "other"');
});

test.for([
  [[3, 2, 2], 'some'],
  [[3, 0, 0], 'job'],
] as const)('%j targets that may stay down are a gap of kind %s', async ([counts, kind]) => {
  expect((await gapWith(counts, counts, 1, undefined, undefined, true))?.kind).toBe(kind);
});

test.for([
  ['max_over_time(up[5m])', 'ongoing'],
  ['sum(up)', undefined],
] as const)('a target that stays down is a gap for %s: %s', async ([query, kind]) => {
  expect((await gapWith([3, 3, 3], [3, 3, 3], 1, { query }))?.kind).toBe(kind);
});

test('a pattern of names that selects a recorded series is checked for scraped ones, too', async () => {
  const query = 'count({__name__=~"errors.*"})';
  expect((await gapWith([3, 2, 3], [], 0, { query }))?.text).toContain('{__name__=~"errors.*"}');
});

test('a target counts although it lacks the labels of the series so far', async () => {
  const query = 'sum(errors{job="app", code="500"})';
  expect((await gapWith([2, 1], [], 1, { query }))?.text).toMatch(
    /^Prometheus still cannot scrape 1 of .* of errors\{job="app"\}$/,
  );
});

test('other targets of the metric do not hide a gap of those that the selector has', async () => {
  const query = 'sum(errors{code="own"})';
  expect((await gapWith([4, 4], [4, 4], 0, { query }))?.kind).toBe('job');
});

test.for([
  ['restarted a second ago', 1, [], 'Prometheus started or restarted'],
  [
    'scrapes every 5 s',
    999,
    [
      [5, 5],
      [10, 10],
    ],
    undefined,
  ],
  [
    'gets its samples late',
    999,
    [
      [5, 5],
      [30, 10],
    ],
    undefined,
  ],
  [
    'dropped the job for a while',
    999,
    [
      [5, 5],
      [25, 25],
    ],
    'for about 20 s',
  ],
  [
    'has dropped the job',
    999,
    [
      [5, 5],
      [55, 5],
    ],
    'for about 50 s',
  ],
] as const)('Prometheus %s', async ([, ageSeconds, newest, text]) => {
  let starts = 0;
  await using server = createServer(({ url = '' }, response) => {
    const asked = new URL(url, 'http://localhost').searchParams.get('query') ?? '';
    // Both answers about the start get lost once.
    const isOfStart = url.includes('runtimeinfo') || asked === 'time() - 0';
    if (isOfStart && starts++ % 2 === 0) return void response.writeHead(503).end();
    const series = (all: readonly (readonly [number, number])[]) => ({
      values: all.map(([at, t]) => [at, `${t}`]),
    });
    const answers = {
      'count by (job)': { metric: { job: 'etcd' }, value: [0, '3'] },
      'time() - 0': { value: [0, `${ageSeconds}`] },
      ...(asked === 'time()' && { [asked]: { value: [0, '60'] } }),
      // With a gap of 40 s.
      ')) and on (job, instance) last_over_time(errors': series([
        [-11, -50],
        [-6, -10],
        [-1, -5],
        [0, 0],
      ]),
      'max(timestamp(': series(newest),
    };
    const result = Object.entries(answers).flatMap(([part, one]) =>
      asked.includes(part) ? one : [],
    );
    const data = {
      result,
      groups: [],
      startTime: new Date(0).toISOString(),
      reloadConfigSuccess: true,
    };
    response.end(JSON.stringify({ data }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const prometheus = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const gap = await scrapeGap({ prometheus, query: 'errors', is: '== 0' }, 60_000);
  expect(gap && { kind: gap.kind, text: gap.text }).toEqual(
    text && { kind: 'blind', text: expect.stringContaining(text) },
  );
});

test('tells when the targets of each job were not reached, unless the condition sees that itself', async () => {
  const timesOf = async (query: string) =>
    (await gapWith([6, 6, 3, 3], [3, 3, 0, 3], 0, { query }, [3, 2, 1, 0]))?.unreached;
  expect(await timesOf('errors')).toEqual([
    { fromMs: -2000, toMs: 0 },
    { fromMs: -3000, toMs: 1000, text: expect.stringContaining('"other"') },
  ]);
  expect(await timesOf('errors or up')).toEqual([]);
});

test('a gap does not begin with a member that has been down for longer than an interval', async () => {
  const job = [3, ...Array.from({ length: 32 }, () => 2), 0];
  expect((await gapWith([3], job, 0))?.unreached).toEqual([{ fromMs: 14_000, toMs: 31_000 }]);
});

test('a gap lasts until all targets are back', async () => {
  const gap = await gapWith([3], [3, 0, 1, 2, 3], 0);
  expect(gap?.unreached).toEqual([{ fromMs: -3000, toMs: 1000 }]);
});

test.for([
  [[3, 3, 3], 30, { kind: 'blind' }],
  [
    [0, 1, 3, 3],
    30,
    { kind: 'blind', unreached: [{ fromMs: -30_000, toMs: -28_000, leadMs: 15_000 }] },
  ],
  [[0, 0], 1, { kind: 'blind', unreached: [{ fromMs: -1000, toMs: 0, leadMs: 15_000 }] }],
  [
    [0, 1, 3, 3],
    61,
    { kind: 'some', unreached: [{ fromMs: -61_000, toMs: -59_000, leadMs: 15_000 }] },
  ],
  [[0, 1, 3, 3], 62, undefined],
  [[0, 1, 3, 3, 4], 62, undefined],
  [[0, 1, 2], 62, undefined],
  [[0, 1], 20, { kind: 'blind', unreached: [{ fromMs: -20_000, toMs: 0, leadMs: 15_000 }] }],
  [
    [0, ...Array<number>(99).fill(1), 3],
    150,
    { kind: 'some', unreached: [{ fromMs: -150_000, toMs: -50_000, leadMs: 15_000 }] },
  ],
] as const)('Prometheus knew %j targets after its start %i s ago', async ([counts, age, gap]) => {
  await using server = createServer(({ url = '' }, response) => {
    const asked = new URL(url, 'http://localhost').searchParams.get('query') ?? '';
    const result = {
      'time() - 0': [{ value: [0, `${age}`] }],
      'count by (job) (up) and on (job) (count by (job) (last_over_time(up[1h])))': [
        { metric: { job: 'etcd' }, value: [0, '3'] },
      ],
      // The second turn comes when three targets are known.
      'count(max by (job) (count_over_time(up{job="etcd"}[310s])) > 1) or vector(0)': [
        { values: counts.map((count, t) => [t, count >= 3 ? '1' : '0']) },
      ],
      'count(up{job="etcd"}) or vector(0)': [{ values: counts.map((count, t) => [t, `${count}`]) }],
    }[asked];
    const activeTargets = [
      { health: counts.at(-1) === 2 ? 'up' : 'unknown', labels: { job: 'etcd' } },
      { health: 'unknown', labels: { job: 'other' } },
    ];
    const started = { startTime: new Date(0).toISOString(), reloadConfigSuccess: true };
    response.end(
      JSON.stringify({ data: { result: result ?? [], activeTargets, groups: [], ...started } }),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const prometheus = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await scrapeGap({ prometheus, query: 'sum(up)', is: '== 3' }, 60_000)).toEqual(
    gap && {
      ...gap,
      text: 'Prometheus started or restarted',
      untried: [
        'unreached' in gap
          ? { ...gap.unreached[0], fromMs: -Infinity }
          : { fromMs: -1000 * age, toMs: -1000 * age, leadMs: 15_000 },
      ],
    },
  );
});

test('targets that have left the discovery at both ends of a stage are a gap', async () => {
  await using server = createServer(({ url = '' }, response) => {
    const asked = new URL(url, 'http://localhost').searchParams.get('query') ?? '';
    const result = url.includes('query_range')
      ? [{ values: asked.endsWith('or vector(0)') ? [[0, '0']] : [] }]
      : asked === 'time()' ||
          /^count by \(job\) \(last_over_time.* unless on \(job\) up$/.test(asked)
        ? [{ metric: { job: 'etcd' }, value: [0, '1000'] }]
        : [];
    response.end(JSON.stringify({ data: { result, groups: [] } }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const prometheus = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(
    await scrapeGap({ prometheus, query: 'sum(has_leader)', is: '> 1' }, 60_000),
  ).toMatchObject({
    kind: 'job',
    text: expect.stringContaining('no target of has_leader in the job "etcd"'),
  });
});

test.for([
  [2, 'job'],
  [0, undefined],
] as const)(
  'a shared job gets targets during a stage, of which %i had left it before: %s',
  async ([back, kind]) => {
    await using server = createServer(({ url = '' }, response) => {
      const asked = new URL(url, 'http://localhost').searchParams.get('query') ?? '';
      const counts = asked.includes('unless on ()') ? [0, 0] : [0, 2];
      const length = asked === 'time()' ? 1 : asked.endsWith('[5m] offset 60s)') ? back : 0;
      const result = url.includes('query_range')
        ? [{ values: counts.map((count, t) => [t, `${count}`]) }]
        : Array.from({ length }, () => ({ value: [0, '1000'] }));
      response.end(JSON.stringify({ data: { result, groups: [] } }));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const prometheus = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    expect(
      (await scrapeGap({ prometheus, query: 'sum(has_leader)', is: '> 1' }, 60_000))?.kind,
    ).toBe(kind);
  },
);

test.for(['2.42', '2.31'])(
  'dates a single skipped scrape of a young job, but not the longer interval of another target: Prometheus %s',
  async (version) => {
    const targets = [
      [960, 965, 970, 975, 985, 990, 995],
      [961, 976, 991],
    ].map((scrapes) => ({
      values: scrapes.flatMap((t, index) =>
        [t, (scrapes[index + 1] ?? 1000) - 1].map((at) => [at, `${t}`]),
      ),
    }));
    await using server = createServer(({ url = '' }, response) => {
      const { searchParams } = new URL(url, 'http://localhost');
      const asked = searchParams.get('query') ?? '';
      if (version === '2.31' && asked.includes(' @ ')) return void response.writeHead(400).end();
      const result = asked.includes('timestamp(')
        ? targets.filter(() => searchParams.get('end') === '1000')
        : asked === 'time()' || asked.startsWith('count by (job) (up) and')
          ? [{ metric: { job: 'etcd' }, value: [0, '1000'] }]
          : [];
      response.end(JSON.stringify({ data: { result, groups: [] } }));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const prometheus = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    expect(await scrapeGap({ prometheus, query: 'rate(puts[1m])', is: '> 1' }, 60_000)).toEqual({
      kind: 'some',
      text: 'Prometheus skipped a scrape of puts',
      untried: [{ fromMs: -20_000, toMs: -15_000 }],
    });
  },
);

test.for([
  [[3, 1, 3], undefined],
  [[3, 0, 3], 'job'],
] as const)('alerts that come and go are no gap, but a job with %j is: %s', async ([job, kind]) => {
  const query = 'count(ALERTS{severity="page"}) or vector(0)';
  expect((await gapWith([2, 0, 2], job, 1, { query }))?.kind).toBe(kind);
});
