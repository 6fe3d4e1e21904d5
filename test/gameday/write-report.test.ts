import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Day } from '../../src/gameday/day.ts';
import type { Plan } from '../../src/gameday/plan.ts';
import { planOf, saveDay, writeReport } from '../../src/gameday/write-report.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

const folder = temporaryFolder();
afterAll(() => folder[Symbol.dispose]());

const day: Day = {
  plan: 'Lose the leader',
  startedAt: '2026-12-20T10:00:00.000Z',
  drillVersion: '1.0.0',
  state: 'passed',
  roles: {},
  notices: [],
  stages: [],
  hypothesis: [],
  notes: [{ t: 1, kind: 'noticed', text: 'paged' }],
  longestGapMs: 0,
  gaps: [],
};

test('a day that is killed leaves what had happened', () => {
  const own = join(folder.path, 'gameday-killed');
  mkdirSync(own);
  saveDay({ ...day, state: 'running' }, own, 5000);
  expect(readFileSync(join(own, 'gameday.json'), 'utf8')).toContain('paged');
  expect(readFileSync(join(own, 'report.html'), 'utf8')).toContain('Unfinished: Lose the leader');
});

test('a damaged file of an earlier day is skipped and named; the new day is complete', () => {
  const at = (name: string): string => {
    const path = join(folder.path, name);
    mkdirSync(path);
    return path;
  };
  const earlier = { ...day, startedAt: '2026-12-13T10:00:00.000Z' };
  const { notices: _, ...withoutNotices } = earlier;
  writeFileSync(join(at('gameday-a'), 'gameday.json'), JSON.stringify(withoutNotices));
  const damaged = join(at('gameday-z'), 'gameday.json');
  writeFileSync(damaged, JSON.stringify(earlier).slice(0, 99));
  const lines: string[] = [];
  const own = at('gameday-m');
  writeReport(day, own, folder.path, (line) => lines.push(line));
  expect(lines).toEqual([expect.stringContaining(`Skipped ${damaged}, which is damaged`)]);
  expect(readFileSync(join(own, 'gameday.json'), 'utf8')).toContain('paged');
  expect(existsSync(join(own, 'follow-ups.md'))).toBe(true);
  expect(readFileSync(join(own, 'report.html'), 'utf8')).toContain(
    'Compared with 2026-12-13 10:00:00 UTC',
  );
});

test('a day that did not start shows no measurements, and is not compared with', () => {
  using output = temporaryFolder();
  const reportOf = (each: Day): string => {
    const own = join(output.path, `gameday-${each.state}`);
    mkdirSync(own);
    writeReport(each, own, output.path, () => undefined);
    return readFileSync(join(own, 'report.html'), 'utf8');
  };
  reportOf({ ...day, state: 'failed', startedAt: '2026-12-06T10:00:00.000Z' });
  const unstarted = reportOf({
    ...day,
    state: 'not-started',
    startedAt: '2026-12-13T10:00:00.000Z',
  });
  expect(unstarted).not.toMatch(/Longest pause of writes|Did not hold/);
  expect(reportOf(day)).toContain('Compared with 2026-12-06');
  expect(reportOf({ ...day, state: 'stopped', longestGapMs: 4400, isGapOpen: true })).toContain(
    'at least 4.4 s',
  );
});

test.for([
  [['eu.yaml', 'eu:2379'], false],
  [['twin.yaml', 'us:2379'], false],
  [['eu.yaml', '127.0.0.1:12379'], false],
  [['us.yaml', 'old:2379'], true],
  [['old.yaml', 'us:2379'], true],
  [undefined, true],
] as const)('a day on us.yaml is compared with one on %j: %s', ([cluster, isCompared]) => {
  using output = temporaryFolder();
  const [earlier, own] = [join(output.path, 'gameday-a'), join(output.path, 'gameday-b')];
  for (const path of [earlier, own]) mkdirSync(path);
  saveDay(
    { ...day, cluster: cluster && [...cluster], startedAt: '2026-12-13T10:00:00.000Z' },
    earlier,
    0,
  );
  const file = written(
    output.path,
    "members: [{ endpoint: 'us:2379' }, { endpoint: 'localhost:12379' }]",
    'us.yaml',
  );
  written(output.path, '', 'twin.yaml');
  const plan = { name: day.plan, cluster: file } as Plan;
  writeReport({ ...day, ...planOf(plan, output.path) }, own, output.path, () => undefined);
  expect(readFileSync(join(own, 'report.html'), 'utf8').includes('Compared with')).toBe(isCompared);
});

test('the timeline does not draw a time without data as a break', () => {
  const own = join(folder.path, 'gameday-blind');
  mkdirSync(own);
  const missing = [{ fromMs: 1000, toMs: 2000 }];
  const condition = {
    title: 'quorum',
    state: 'holds' as const,
    value: '3',
    broken: [],
    missing,
    doubtful: [{ fromMs: 3000, toMs: 4000 }],
  };
  saveDay({ ...day, hypothesis: [condition] }, own, 5000);
  const page = readFileSync(join(own, 'report.html'), 'utf8');
  expect(page).toContain('No data: quorum');
  expect(page).toContain('from 3 s to 4 s, perhaps only because of a gap in the scrapes');
  expect(page).toContain('Did not hold once, perhaps only because of a gap in the scrapes: quorum');
  expect(page).not.toMatch(/<rect\s+class="fault-bar"/);
});
