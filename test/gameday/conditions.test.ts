import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import { judgeQuery, judgeWrites, type LookBack, read } from '../../src/gameday/conditions.ts';
import type { Condition } from '../../src/gameday/plan.ts';
import { numberOf } from '../../src/alerts/prometheus.ts';

let hasBriefRule = true;
/** Answers like Prometheus: the value of the query `N` is N, an alert `Down` fires. */
const prometheus = createServer((request, response) => {
  const url = new URL(request.url ?? '', 'http://localhost');
  const query = url.searchParams.get('query') ?? '';
  if (query === 'bad(') {
    response.writeHead(400).end('parse error');
    return;
  }
  if (query === 'login') {
    const value = request.headers.authorization === 'Basic dXM6cHc=' ? '1' : '0';
    response.end(JSON.stringify({ data: { result: [{ value: [0, value] }] } }));
    return;
  }
  if (url.pathname.endsWith('runtimeinfo')) {
    response.end(
      JSON.stringify({
        data: { startTime: new Date(100_000).toISOString(), reloadConfigSuccess: true },
      }),
    );
    return;
  }
  const values = query.startsWith('max(timestamp(')
    ? [/"Ended"|"Again"/.test(query) ? '99' : '101']
    : /"Ended"|"Again"|"Imported"/.test(query)
      ? ['1']
      : /alertname="Down"|"Soon"(?:, ?alertstate="pending"|\}$)/.test(query)
        ? ['1']
        : /^[\d,]+$/.test(query)
          ? query.split(',')
          : query.endsWith('vector(0)')
            ? ['0']
            : [];
  const only = url.searchParams.getAll('rule_name[]');
  const rules = [
    { type: 'alerting', name: 'Down', health: 'ok' },
    { type: 'alerting', name: 'Ended', health: 'ok' },
    { type: 'alerting', name: 'Again', alerts: [{ state: 'pending', labels: {}, value: '1' }] },
    { type: 'alerting', name: 'Imported', health: 'ok' },
    { type: 'alerting', name: 'New', health: 'unknown' },
    { type: 'alerting', name: 'New', health: 'ok' },
    { type: 'alerting', name: 'OnNew', query: 'job:new > 0' },
    { type: 'recording', name: 'job:new', health: 'unknown' },
    { type: 'alerting', name: 'Half', health: 'err', lastError: 'duplicate series' },
    { type: 'alerting', name: 'Half', alerts: [{ state: 'pending', labels: {}, value: '1' }] },
    { type: 'alerting', name: 'Orphan', query: 'job:brief > 0' },
    ...(hasBriefRule ? [{ type: 'recording', name: 'job:brief', query: 'up' }] : []),
    { type: 'alerting', name: 'Silent', health: 'ok', labels: { severity: 'ticket' } },
    { type: 'alerting', name: 'Partial', health: 'ok' },
    // Prometheus keeps the alerts of the last evaluation that worked.
    {
      type: 'alerting',
      name: 'Broken',
      health: 'err',
      lastError: 'many-to-many',
      alerts: [{ state: 'firing', labels: {}, value: '1' }],
    },
    { type: 'alerting', name: 'Twice', health: 'ok' },
    {
      type: 'alerting',
      name: 'Kept',
      query: 'job:sum > 0',
      alerts: [{ state: 'firing', labels: {}, value: '1' }],
    },
    { type: 'alerting', name: 'Twice', health: 'err', lastError: 'duplicate series' },
    { type: 'alerting', name: 'Seldom', alerts: [{ state: 'firing', labels: {}, value: '1' }] },
    { type: 'alerting', name: 'Seldom' },
    { type: 'alerting', name: 'Soon' },
    { type: 'alerting', name: 'Soon', alerts: [{ state: 'pending', labels: {}, value: '1' }] },
    {
      type: 'alerting',
      name: 'Page',
      query: 'count(ALERTS{alertname="Soon",alertstate="firing"})',
    },
    { type: 'alerting', name: 'Loop', query: 'ALERTS{alertname="Loop",alertstate="firing"}' },
    { type: 'recording', name: 'job:pages', query: 'ALERTS{alertname="Page",alertstate="firing"}' },
    {
      type: 'alerting',
      name: 'Muted',
      query: 'up unless on () ALERTS{alertname="Soon",alertstate="firing"}',
    },
    {
      type: 'alerting',
      name: 'Guarded',
      query: 'up unless down and on () ALERTS{alertname="Soon",alertstate="firing"}',
    },
    {
      type: 'alerting',
      name: 'Negated',
      query: 'up unless (up unless on () ALERTS{alertname="Soon",alertstate="firing"})',
    },
    { type: 'alerting', name: 'Deaf', query: 'ALERTS{alertname="Broken",alertstate="firing"}' },
    { type: 'alerting', name: 'Far', query: 'ALERTS{alertname="Blind",alertstate="firing"}' },
    { type: 'alerting', name: 'Late', query: 'ALERTS{alertname="Down",alertstate="firing"}' },
    { type: 'recording', name: 'Recorded' },
    { type: 'alerting', name: 'Blind', query: 'job:sum > 0' },
    { type: 'alerting', name: 'Sighted', query: 'job:join{of="b"} > 0' },
    { type: 'recording', name: 'job:sum', query: 'sum(job:join) or job:sum' },
    { type: 'recording', name: 'job:join', labels: { of: 'a' }, health: 'err', lastError: 'twice' },
    { type: 'recording', name: 'job:join', labels: { of: 'b' } },
  ].filter(({ name }) => only.length === 0 || only.includes(name));
  const data = url.pathname.endsWith('rules')
    ? { groups: [{ name: 'Group', interval: 300, rules }] }
    : query === 'scalar(1)'
      ? { resultType: 'scalar', result: [0, '1'] }
      : query === 'up[5m]'
        ? { resultType: 'matrix', result: [{ values: [[0, '1']] }] }
        : { result: values.map((value) => ({ value: [0, value] })) };
  const warnings = query.includes('Partial') ? ['one store is unreachable'] : undefined;
  response.end(JSON.stringify({ status: 'success', data, warnings }));
});
let address = '';
beforeAll(async () => {
  await new Promise<void>((resolve) => prometheus.listen(0, '127.0.0.1', resolve));
  address = `http://127.0.0.1:${(prometheus.address() as AddressInfo).port}`;
});
afterAll(() => prometheus.close());

const ask = (condition: Condition) => read({ prometheus: address, ...condition }, () => []);

test.for([
  [{ query: '1,2', is: '>= 1' }, 'holds'],
  [{ query: '1,0', is: '>= 1' }, 'broken'],
  [{ query: '3', is: '!=3' }, 'broken'],
  [{ query: 'scalar(1)', is: '== 1' }, 'holds'],
  [{ query: 'nothing', is: '>= 1' }, 'no data'],
  [{ query: 'bad(', is: '>= 1' }, 'no data'],
  [{ query: 'up[5m]', is: '>= 1' }, 'no data'],
  [{ alert: 'Down' }, 'broken'],
  [{ alert: 'Silent' }, 'holds'],
  [{ alert: 'Seldom' }, 'broken'],
  [{ alert: 'Kept' }, 'broken'],
  [{ check: 'writes' }, 'holds'],
  [{ alert: 'Soon' }, 'holds'],
  [{ alert: 'Partial' }, 'no data'],
] as const)('%j %s', async ([condition, state]) => {
  expect((await ask(condition)).state).toBe(state);
});

test.for([
  ['Prometheus without rules', { reloadConfigSuccess: true }, 'no data'],
  ['a server that only stores what others evaluate', undefined, 'holds'],
] as const)('an alert that is silent in %s: %s', async ([, info, state]) => {
  const empty = createServer(({ url = '' }, response) => {
    const data = url.includes('rules') ? { groups: [] } : { result: [] };
    if (!url.includes('runtimeinfo')) response.end(JSON.stringify({ data }));
    else if (info) response.end(JSON.stringify({ data: info }));
    else response.writeHead(404).end();
  });
  await once(empty.listen(0, '127.0.0.1'), 'listening');
  const { port } = empty.address() as AddressInfo;
  const silent = { prometheus: `http://127.0.0.1:${port}`, alert: 'Down' };
  expect((await read(silent, () => [])).state).toBe(state);
  empty.close();
});

test('a server that does not answer gives no data', async () => {
  const reading = await read({ prometheus: 'http://127.0.0.1:1', alert: 'Down' }, () => []);
  expect(reading).toEqual({
    state: 'no data',
    value: 'Prometheus cannot be reached (bad port)',
  });
});

test('a password in the address logs in, and appears in no message', async () => {
  const prometheusWith = (port: string) => `http://us:pw@127.0.0.1:${port}`;
  const right = prometheusWith(new URL(address).port);
  expect(await ask({ prometheus: right, query: 'login', is: '== 1' })).toMatchObject({
    state: 'holds',
  });
  const wrong = await ask({ prometheus: prometheusWith('1'), query: 'login', is: '== 1' });
  expect(wrong.value).not.toContain('pw');
});

test.for([
  [['NaN'], '< 0.01', 'no data'],
  [['NaN'], '!= 1', 'no data'],
  [['0.001', 'NaN'], '< 0.01', 'no data'],
  [['0.5', 'NaN'], '< 0.01', 'broken'],
  [['+Inf'], '> 5', 'holds'],
  [['-Inf'], '> 5', 'broken'],
  [['1e-05'], '< 1e-3', 'holds'],
  [['5'], '<= 5', 'holds'],
  [['5'], '< 5', 'broken'],
  [['5'], '>= 5', 'holds'],
  [['5'], '> 5', 'broken'],
  [['5'], '< +Inf', 'holds'],
] as const)('%j %s: %s', ([values, is, state]) => {
  expect(judgeQuery({ values: values.map(numberOf), warnings: [] }, is).state).toBe(state);
});

test('an alert without a rule, or with one that fails, can never fire', async () => {
  const first = (alert: string) => read({ prometheus: address, alert }, () => []);
  expect((await first('Silent')).state).toBe('holds');
  for (const [alert, why] of Object.entries({
    Group: 'no rule for the alert Group',
    Recorded: 'no rule for the alert Recorded',
    Broken: 'cannot evaluate the rule Broken: many-to-many',
    Deaf: 'cannot evaluate the rule Broken: many-to-many',
    Far: 'cannot evaluate the recording rule job:join: twice',
    Blind: 'cannot evaluate the recording rule job:join: twice',
    Twice: 'cannot evaluate the rule Twice: duplicate series',
  })) {
    const { state, value, isSilent = false } = await first(alert);
    expect([state, isSilent]).toEqual(['no data', why.includes('cannot evaluate')]);
    expect(value).toContain(why);
  }
});

test('only a failing recording rule that a condition reads takes its data away', async () => {
  expect((await ask({ alert: 'Sighted' })).state).toBe('holds');
  expect((await ask({ query: 'job:sum or vector(0)', is: '== 0' })).state).toBe('no data');
});

const pause = (lengthMs: number, stalledMs = 0) => ({ lengthMs, stalledMs });

test('writes may pause for as long as the plan says, at any time', () => {
  expect(judgeWrites([pause(2000), pause(200)], 2000)).toEqual({
    state: 'holds',
    value: 'writes paused for 2 s',
  });
  expect(judgeWrites([pause(2100), pause(2900), pause(200)], 2000)).toEqual({
    state: 'broken',
    pausedMs: 2900,
    value: 'writes paused for 2.9 s',
  });
  expect(judgeWrites([pause(Infinity)], 3_600_000)).toEqual({
    state: 'broken',
    pausedMs: Infinity,
    value: 'no write was acknowledged',
  });
});

test('a pause while this machine stalled says nothing, a longer one does', () => {
  expect(judgeWrites([pause(3000, 2500)], 2000).state).toBe('no data');
  expect(judgeWrites([pause(3000, 1000)], 2000).state).toBe('no data');
  expect(judgeWrites([pause(3000, 2500), pause(2100)], 2000).state).toBe('broken');
});

test('a pending alert holds, and says that it is pending', async () => {
  expect(await read({ prometheus: address, alert: 'Soon' }, () => [])).toEqual({
    state: 'holds',
    value: 'pending',
    isPending: true,
  });
});

test.for([
  ['Soon', true],
  ['Silent', undefined],
] as const)(
  'a query for firing alerts says whether %s is pending',
  async ([name, readsPending]) => {
    const query = `count(ALERTS{alertname="${name}", alertstate="firing"}) or vector(0)`;
    expect(await ask({ query, is: '== 0' })).toEqual({ state: 'holds', value: '0', readsPending });
  },
);

test.for([
  [{ alert: 'Page' }, true],
  [{ query: 'job:pages or vector(0)', is: '== 0' }, true],
  [{ alert: 'Guarded' }, true],
  [{ query: 'ALERTS{alertname=~"Pa.e",alertstate="firing"} or vector(0)', is: '== 0' }, true],
  [{ query: 'ALERTS{alertname=~"Mu.ed",alertstate="firing"} or vector(0)', is: '== 0' }, undefined],
  [{ alert: 'Negated' }, true],
  [{ alert: 'Loop' }, undefined],
  [{ alert: 'Muted' }, undefined],
] as const)(
  '%j depends on a pending alert through other rules: %s',
  async ([condition, readsPending]) => {
    const reading = await ask(condition);
    expect(reading).toMatchObject({ state: 'holds' });
    expect([reading.isPending, reading.readsPending]).toEqual([undefined, readsPending]);
  },
);

test.for([
  ['alertname="Broken"', 'no data'],
  ['alertname="Blind"', 'no data'],
  ['alertname="Sighted"', 'holds'],
  ['alertname!="Broken"', 'holds'],
  ['alertname="Typo"', 'no data'],
  ['alertname=~"sight.*"', 'no data'],
  ['alertname=~"Sight.*"', 'holds'],
  ['alertname="Silent", severity="page"', 'no data'],
  ['alertname="Silent", severity="ticket", instance="a"', 'holds'],
] as const)('a query on the alerts with %s says: %s', async ([matcher, state]) => {
  const query = `count(ALERTS{${matcher}}) or vector(0)`;
  expect((await ask({ query, is: '== 0' })).state).toBe(state);
});

test.for([
  ['alertstate!="pending"', true],
  ['alertstate=~"(firing)"', true],
  ['alertstate!~`p.*`', true],
  ['alertstate=~"firing|pending"', undefined],
] as const)('a query with %s waits for a pending alert: %s', async ([matcher, isPending]) => {
  const query = `count(ALERTS{alertname="Soon", ${matcher}}) or vector(0)`;
  expect((await ask({ query, is: '== 0' })).readsPending).toBe(isPending);
});

test.for([
  ['config', { yaml: 'scrape_configs:\n- metrics_path: /federate\n' }, 'holds'],
  ['config', { yaml: 'remote_read:\n- url: http://other/read\n' }, 'holds'],
  ['flags', { 'web.enable-remote-write-receiver': 'true' }, 'holds'],
  ['flags', { 'web.enable-remote-write-receiver': 'false' }, 'no data'],
] as const)('an alert of another server, with the %s %j: %s', async ([page, status, state]) => {
  await using server = createServer(({ url = '' }, response) => {
    const usual = { groups: [], reloadConfigSuccess: true, result: [{ value: [0, '0'] }] };
    response.end(JSON.stringify({ data: url.endsWith(page) ? status : usual }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const query = 'count(ALERTS{alertname="Far"}) or vector(0)';
  const at = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect((await ask({ prometheus: at, query, is: '== 0' })).state).toBe(state);
});

test('a lost answer about the rules does not hide a missing rule for the rest of the day', async () => {
  let isDown = true;
  await using server = createServer(({ url = '' }, response) => {
    const data = { groups: [], reloadConfigSuccess: true, result: [{ value: [0, '0'] }] };
    response.writeHead(isDown && url.includes('rules') ? 503 : 200).end(JSON.stringify({ data }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const condition = {
    prometheus: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    query: 'count(ALERTS{alertname="Typo"}) or vector(0)',
    is: '== 0',
  };
  await read(condition, () => []);
  isDown = false;
  expect((await read(condition, () => [])).state).toBe('no data');
});

test('a silent alert tells that another one which it reads fires', async () => {
  expect((await ask({ alert: 'Late' })).readsFiring).toBe(true);
  expect((await ask({ alert: 'Page' })).readsFiring).toBeUndefined();
});

test('a value that is broken counts, and so does one of the past, even if a rule fails now', async () => {
  const failing = { prometheus: address, query: 'job:join or vector(0)' };
  const stateOf = async (condition: LookBack) => (await read(condition, () => [])).state;
  expect(await stateOf({ ...failing, is: '< +Inf' })).toBe('no data');
  expect(await stateOf({ ...failing, is: '== +Inf' })).toBe('broken');
  expect(await stateOf({ ...failing, is: '< +Inf', isLookBack: true })).toBe('holds');
});

test('an alert says if its rule cannot be read, and has no data once it could be', async () => {
  let isListing = false;
  const rules = [
    { type: 'alerting', name: 'Down', query: 'vector(0) > 1', alerts: [], health: 'ok' },
  ];
  await using gateway = createServer(({ url = '' }, response) => {
    if (url.includes('rules') && !isListing) response.writeHead(503).end();
    else response.end(JSON.stringify({ data: { result: [], groups: [{ name: 'a', rules }] } }));
  });
  await once(gateway.listen(0, '127.0.0.1'), 'listening');
  const { port } = gateway.address() as AddressInfo;
  const reading = () => read({ prometheus: `http://127.0.0.1:${port}`, alert: 'Down' }, () => []);
  expect(await reading()).toEqual({ state: 'holds', value: 'silent, but its rule cannot be read' });
  isListing = true;
  expect(await reading()).toEqual({ state: 'holds', value: 'silent' });
  isListing = false;
  expect((await reading()).state).toBe('no data');
});

test.for([
  [{ alert: 'Ended' }, 'silent'],
  [{ alert: 'Again' }, 'pending'],
  [{ alert: 'Imported' }, 'firing'],
  [{ query: 'count(ALERTS{alertname="Ended"})', is: '== 0' }, 'for 5 minutes after its restart'],
  [{ query: 'count(ALERTS{alertname="Imported"})', is: '== 0' }, '1'],
] as const)(
  'only a sample from before the start of Prometheus is left over: %j',
  async ([condition, value]) => {
    expect((await ask(condition)).value).toMatch(new RegExp(`^${value}`));
  },
);

test.for([
  [{ alert: 'New' }, { value: 'not evaluated yet', isPending: true }],
  [{ query: 'count(ALERTS{alertname="New"}) or vector(0)', is: '== 0' }, { readsPending: true }],
  [{ query: 'count(ALERTS{alertname="Seldom"}) or vector(0)', is: '== 0' }, { readsPending: true }],
  [{ alert: 'OnNew' }, { readsPending: true }],
  [{ alert: 'Half' }, { isSilent: true, isPending: true }],
] as const)('%j may break without any fault', async ([condition, reading]) => {
  expect(await ask(condition)).toMatchObject(reading);
});

test('an alert has no data once its recording rule was removed', async () => {
  const condition = { prometheus: address, alert: 'Orphan' };
  expect((await read(condition, () => [])).state).toBe('holds');
  hasBriefRule = false;
  expect(await read(condition, () => [])).toMatchObject({
    state: 'no data',
    value: expect.stringContaining('job:brief was removed'),
  });
  // That of a later day has not lost anything.
  expect((await ask({ alert: 'Orphan' })).state).toBe('holds');
});

test('a query has no data once a reload has removed the alert that it selects', async () => {
  let name = 'Down';
  await using server = createServer(({ url = '' }, response) => {
    const groups = [{ name: 'Group', rules: [{ type: 'alerting', name }] }];
    const data = url.includes('rules') ? { groups } : { result: [{ value: [0, '0'] }] };
    response.end(JSON.stringify({ status: 'success', data }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const condition = {
    prometheus: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    query: 'count(ALERTS{alertname="Down"}) or vector(0)',
    is: '== 0',
  };
  expect((await read(condition, () => [])).state).toBe('holds');
  name = 'EtcdDown';
  const now = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 5000);
  onTestFinished(() => now.mockRestore());
  expect((await read(condition, () => [])).value).toContain('no rule for');
});
