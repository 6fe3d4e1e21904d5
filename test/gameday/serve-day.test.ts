import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Action, serveDay } from '../../src/gameday/serve-day.ts';

const acted: Action[] = [];
let server: Awaited<ReturnType<typeof serveDay>>;
beforeAll(async () => {
  const serving = {
    token: 'secret',
    page: () => 'the page',
    report: (name: string) => (name === 'stages/a b/report.html' ? 'the report' : undefined),
    act: (one: Action) => acted.push(one),
  };
  server = await serveDay(serving, { address: '127.0.0.1', port: 0 });
});
afterAll(() => server[Symbol.asyncDispose]());

const ask = async (token: string, body?: string, path = '') => {
  const init = body === undefined ? {} : { method: 'POST', body };
  const response = await fetch(`http://127.0.0.1:${server.port}/${path}?token=${token}`, init);
  return `${response.status} ${await response.text()}`;
};

test('only who has the token sees the page or acts', async () => {
  expect(await ask('secret')).toBe('200 the page');
  for (const token of ['', 'Secret', 'secret2']) {
    expect(await ask(token)).toMatch(/^403 /);
    expect(await ask(token, '{"do":"stop"}')).toMatch(/^403 /);
  }
  expect(await ask('', undefined, 'stages/a%20b/report.html')).toMatch(/^403 /);
  expect(acted).toEqual([]);
});

test('shows the reports of stages, and no other file', async () => {
  expect(await ask('secret', undefined, 'stages/a%20b/report.html')).toBe('200 the report');
  for (const path of ['live.json', '..%2F..%2Fetc%2Fpasswd'])
    expect(await ask('secret', undefined, path)).toMatch(/^404 /);
});

test('reads what people do, and refuses everything else', async () => {
  expect(await ask('secret', '{"do":"note","text":" paged "}')).toBe('200 Done.');
  expect(await ask('secret', '{"do":"stop","by":"ada"}')).toBe('200 Done.');
  expect(acted).toEqual([
    { do: 'note', kind: 'noticed', text: 'paged' },
    { do: 'stop', by: 'ada' },
  ]);
  for (const body of ['', '{', '{"do":"explode"}'])
    expect(await ask('secret', body)).toMatch(/^400 /);
  expect(await ask('secret', '{"do":"note","text":" "}')).toBe(
    '400 The note is empty. Write what happened.',
  );
  expect(await ask('secret', 'x'.repeat(20_000))).toMatch(/^413 /);
  expect(acted).toHaveLength(2);
});
