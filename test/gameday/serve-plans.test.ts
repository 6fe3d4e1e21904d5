import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import type { Plan } from '../../src/gameday/plan.ts';
import { servePlans } from '../../src/gameday/serve-plans.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const folder = temporaryFolder();
afterAll(() => folder[Symbol.dispose]());
const write = (name: string, cron: string, cluster: string): void =>
  writeFileSync(
    join(folder.path, `${name}.yaml`),
    `name: ${name}\ncluster: ${cluster}\nschedule: { cron: '${cron}', timeZone: Europe/Berlin }\nhypothesis: [{ check: writes }]\nstages: [{ drill: kill }]\n`,
  );
afterEach(() => {
  for (const name of ['a', 'b']) rmSync(join(folder.path, `${name}.yaml`), { force: true });
});

/** Serves the folder for some seconds from 7:59 UTC on a Tuesday in winter, 8:59 in Berlin. */
async function serveFor(
  seconds: number,
  {
    run,
    at = {},
    last,
  }: {
    run: (plan: Plan) => Promise<unknown>;
    last?: string;
    at?: Record<number, () => number | void>;
  },
): Promise<string[]> {
  const lines: string[] = [];
  const stopping = new AbortController();
  let t = Date.parse('2026-12-15T07:59:00Z');
  let passed = 0;
  await servePlans(folder.path, {
    run,
    lastStartMs: () => (last === undefined ? undefined : Date.parse(last)),
    signal: stopping.signal,
    print: (line) => lines.push(line),
    clock: {
      nowMs: () => t,
      async sleep(ms) {
        passed += ms / 1000;
        t += ms;
        t = at[passed]?.() ?? t;
        if (passed >= seconds) stopping.abort();
      },
    },
  });
  return lines;
}

test('runs a plan at its time in its time zone, once', async () => {
  write('a', '0 9 * * 2', 'a.yaml');
  writeFileSync(join(folder.path, 'staging.yaml'), 'members: []\n');
  const held: string[] = [];
  const run = async ({ name }: Plan) => held.push(name);
  expect(await serveFor(59, { run })).toEqual(['a: next on 2026-12-15T08:00:00.000Z']);
  expect(held).toEqual([]);
  const lines = await serveFor(65, { run });
  expect(held).toEqual(['a']);
  expect(lines.at(-1)).toBe('a: next on 2026-12-22T08:00:00.000Z');
});

test('one game day at a time uses a cluster', async () => {
  write('a', '0 9 * * *', 'staging.yaml');
  write('b', '1 9 * * *', 'staging.yaml');
  const ending = Promise.withResolvers<void>();
  const lines = await serveFor(180, { run: () => ending.promise, at: { 179: ending.resolve } });
  expect(lines).toContain('a begins.');
  expect(lines.join('\n')).toMatch(/Skipped b .*: another game day uses its cluster\./);
});

test('does not claim that plans with clusters of their own share one', async () => {
  for (const name of ['a', 'b']) write(name, '0 9 * * *', '{ members: 1 }');
  const lines = await serveFor(62, { run: async () => undefined });
  expect(lines.join('\n')).toMatch(/Skipped b .*: only one game day at a time starts a cluster/);
});

test('what is missed is skipped, and saving a plan starts nothing', async () => {
  write('a', '0 12 * * *', 'a.yaml');
  const slept = () => Date.parse('2026-12-15T13:00:00Z');
  const save = () => write('b', '0 8 * * *', 'b.yaml'); // an hour ago
  const lines = await serveFor(60, { run: async () => undefined, at: { 10: slept, 20: save } });
  expect(lines.join('\n')).toMatch(/Skipped a .*: this machine was asleep or busy\./);
  expect(lines.filter((line) => line.endsWith('begins.'))).toEqual([]);
});

test.for([
  (plan: object) => JSON.stringify(plan),
  (plan: object) => stringify(plan).replaceAll(/^/gm, '  '),
])('serves a plan in any style of YAML, number %#', async (written) => {
  write('a', '0 9 * * 2', 'a.yaml');
  const path = join(folder.path, 'a.yaml');
  writeFileSync(path, written(parse(readFileSync(path, 'utf8')) as object));
  expect(await serveFor(2, { run: async () => undefined })).toEqual([
    'a: next on 2026-12-15T08:00:00.000Z',
  ]);
});

test.for([
  ['[{ endpoint: "http://10.0.0.2:2379" }, { endpoint: "10.0.0.3:2379" }]', ['a']],
  ['[{ endpoint: "localhost:2379" }]', ['a']],
  ['[{ endpoint: "10.0.0.3:2379" }]', ['a', 'b']],
] as const)(
  'beside a day on 127.0.0.1 and 10.0.0.2, with the members %s, %j run',
  async ([members, names]) => {
    const files = {
      a: '[{ endpoint: "127.0.0.1:2379" }, { endpoint: "10.0.0.2:2379" }]',
      b: members,
    };
    for (const [name, list] of Object.entries(files)) {
      writeFileSync(join(folder.path, `of-${name}.yaml`), `members: ${list}\n`);
      write(name, '0 9 * * *', `of-${name}.yaml`);
    }
    const begun: string[] = [];
    await serveFor(62, { run: async ({ name }) => begun.push(name) });
    expect(begun).toEqual(names);
  },
);

test.for([
  [
    '2026-12-01T08:00:01Z',
    [expect.stringMatching(/^Skipped a .* due on 2026-12-08T08:00:00.000Z/)],
  ],
  ['2026-12-08T08:00:01Z', []],
] as const)(
  'at its start, tells whether a weekly day was missed since %s',
  async ([last, skipped]) => {
    write('a', '0 9 * * 2', 'a.yaml');
    const lines = await serveFor(2, { run: async () => undefined, last });
    expect(lines.slice(1)).toEqual(skipped);
  },
);

test('says why a plan with a schedule will never run', async () => {
  write('a', '0 9 30 2 *', 'a.yaml');
  write('b', '0 9 * * 2', 'b.yaml');
  const path = join(folder.path, 'b.yaml');
  writeFileSync(path, readFileSync(path, 'utf8').replace('stages', 'stage'));
  expect(await serveFor(2, { run: async () => undefined })).toEqual([
    expect.stringMatching(/a\.yaml.*No future date matches/),
    expect.stringMatching(/b\.yaml.*stage/s),
  ]);
});

test('goes on after a deployment has replaced its folder', async () => {
  write('a', '0 9 * * 2', 'a.yaml');
  const aside = `${folder.path}.old`;
  const at = { 5: () => renameSync(folder.path, aside), 9: () => renameSync(aside, folder.path) };
  const lines = await serveFor(70, { run: async () => undefined, at });
  expect(lines.slice(1, 4)).toEqual([
    expect.stringContaining('no plan runs until it is back'),
    'a: next on 2026-12-15T08:00:00.000Z',
    'a begins.',
  ]);
});
