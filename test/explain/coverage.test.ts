import { expect, test } from 'vitest';
import type { Question } from '../../src/explain/explain.ts';
import { explained, type Files, mapLines, recorded } from './recorded.ts';

const at = (minutes: number): number => Date.parse('2027-01-09T00:00Z') + minutes * 60_000;
const ids = { a: 'aaaaaaaaaaaaaaaa', b: 'bbbbbbbbbbbbbbbb', c: 'cccccccccccccccc' };
type Name = keyof typeof ids;

const line = (name: Name, minute: number, msg: string, fields: object = {}): string =>
  JSON.stringify({
    level: 'info',
    ts: new Date(at(minute)).toISOString(),
    caller: 'etcdserver/server.go:1',
    msg,
    'local-member-id': ids[name],
    ...fields,
  });

const compaction = 'finished scheduled compaction';

/** A line every few minutes. */
const log = (name: Name, from: number, to: number, every = 5, msg = compaction): string[] =>
  Array.from({ length: Math.floor((to - from) / every) + 1 }, (_, nth) =>
    line(name, from + nth * every, msg),
  );

const all = (from: number, to: number, every = 5, msg = compaction) => ({
  a: log('a', from, to, every, msg),
  b: log('b', from, to, every, msg),
  c: log('c', from, to, every, msg),
});

const quiet = all(0, 1, 1, 'saved snapshot');
const backup = line('a', 720, 'sending database snapshot to client');
const night = all(0, 720);
const asked = { sinceMs: at(0), nowMs: at(720) };
const rotated = (earlier: string): Files => ({
  ...all(700, 720),
  [earlier]: log('a', 0, 60),
  b: night.b,
  c: night.c,
});

const lacking: [string, Files, Question, string[]][] = [
  [
    'begins after compactions of its peers',
    { ...night, b: log('b', 715, 720) },
    {},
    ['The log of b begins only at 2027-01-09 11:55:00'],
  ],
  [
    'ends before compactions of its peers',
    { ...night, b: log('b', 0, 5) },
    {},
    ['The log of b ends at 2027-01-09 00:05:00'],
  ],
  [
    'is busy, but shorter than those of its peers',
    { ...all(0, 720, 5, 'trace'), b: log('b', 714, 720, 0.005, 'trace') },
    {},
    [expect.stringContaining('b begins only')],
  ],
  [
    'begins after `--since`',
    all(60, 720),
    asked,
    Array.from({ length: 3 }, () => expect.stringContaining('begins only')),
  ],
  [
    'ends long before now',
    all(0, 60),
    asked,
    Array.from({ length: 3 }, () => expect.stringContaining('ends at')),
  ],
  [
    'has a hole between its files',
    rotated('a.3'),
    asked,
    [expect.stringMatching(/^No file of a\S* covers 2027-01-09 01:00:00 to 2027-01-09 11:40:00$/)],
  ],
];

test.for(lacking)('a log lacks time if it %s', async ([, files, question, texts]) => {
  const { gaps } = await explained(files, question);
  expect(gaps).toEqual(texts.map((text) => ({ code: 'missing-time', text })));
});

const added = line('a', 600, 'added member', { 'added-peer-id': ids.c });
const removed = line('a', 60, 'removed member', { 'removed-remote-peer-id': ids.c });

const complete: [string, Files, Question][] = [
  ['only one member had something to log', { ...quiet, a: [...quiet.a, backup] }, {}],
  ['members log only once an hour', all(45, 705, 60), asked],
  ['the next rotation begins hours later', { ...quiet, 'a.1': quiet.a, a: [backup] }, {}],
  ['a hole lies before `--since`', rotated('a.3'), { ...asked, sinceMs: at(705) }],
  ['a member was added', { ...night, a: [...night.a, added], c: log('c', 600, 720) }, {}],
  ['a member was removed', { ...night, a: [...night.a, removed], c: log('c', 0, 60) }, {}],
];

test.for(complete)('logs are complete if %s', async ([, files, question]) => {
  expect(await explained(files, question)).toMatchObject({ incidents: [], gaps: [] });
});

test('names the shorter logs of quiet members', async () => {
  const { notes } = await explained({ ...quiet, a: [...quiet.a, backup] });
  expect(notes).toEqual([
    'The log of b has lines only from 2027-01-09 00:00:00 to 2027-01-09 00:01:00. drill assumes that it had nothing else to log',
    expect.stringContaining('The log of c'),
  ]);
});

test('a log with only warnings cannot show that there was no incident', async () => {
  const files = mapLines(recorded('healthy'), (text, member) =>
    member === 'm2' && !text.includes('"caller":"flags/')
      ? text.replace('"level":"info"', '"level":"warn"')
      : text,
  );
  expect((await explained(files)).gaps).toEqual([
    {
      code: 'only-warnings',
      text: 'The lines of m2 are only warnings and errors. etcd logs elections, starts and signals only with `--log-level=info`',
    },
  ]);
});
