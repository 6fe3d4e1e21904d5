import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { compare, judge } from '../../soak/explain/judge.ts';
import { planRuns } from '../../soak/explain/record.ts';
import { summarize } from '../../soak/explain/table.ts';
import type { Incident } from '../../src/explain/incidents.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { recorded } from '../explain/recorded.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

const journalOf = (cause: string): JournalEvent[] => [
  { type: 'elected', t: 0, member: 'm1', term: 2 },
  { type: 'observation', t: 1, name: 'cause', member: 'm1', data: { cause } },
  { type: 'observation', t: 9, name: 'caused', member: 'm1', data: { cause } },
];
const said = (cause: Incident['cause'], ...members: string[]) =>
  ({ cause, members }) as unknown as Incident;

test.for([
  ['frozen', [said('frozen', 'm1'), said(null)], 'right'],
  ['frozen', [said('frozen', 'm2')], 'wrong'],
  ['frozen', [said('frozen', 'm1'), said('slow-disk', 'm1')], 'wrong'],
  ['frozen', [said(null)], 'no cause'],
  ['frozen', [], 'no incident'],
  ['cpu-quota', [said(null)], 'right'],
  ['cpu-quota', [said(null), said('slow-disk', 'm1')], 'wrong'],
  ['delay', [said('cut-link', 'm1')], 'wrong'],
  ['delay', [], 'no incident'],
  ['none', [], 'right'],
  ['none', [said(null)], 'wrong'],
] as const)('%s with %j is judged as %s', ([cause, incidents, outcome]) => {
  expect(compare(journalOf(cause), incidents)).toMatchObject({ outcome, isCostly: false });
});

test('120 runs are spread evenly, and each fault meets every version in both roles', () => {
  const byCause = Map.groupBy(planRuns(120, 1, 'reports'), ({ cause }) => cause);
  expect([...byCause.keys()]).toEqual(expect.arrayContaining(['cpu-quota', 'delay']));
  for (const runs of byCause.values()) {
    expect([7, 8]).toContain(runs.length);
    expect(new Set(runs.map(({ etcd, target }) => `${etcd} ${target}`)).size).toBe(6);
  }
});

test('a run is judged again without the starts of its members', async () => {
  using folder = temporaryFolder();
  const logs = join(folder.path, 'logs');
  mkdirSync(logs);
  for (const [member, lines] of Object.entries(recorded('quota')))
    written(logs, lines.join('\n'), `${member}.log`);
  const journal = journalOf('quota').map((event) => JSON.stringify(event));
  written(folder.path, journal.join('\n'), 'journal.jsonl');
  const judged = await judge(folder.path);
  expect(judged).toMatchObject({ outcome: 'right', withoutStarts: 'right' });
  expect(summarize([{ ...judged, withoutStarts: 'wrong' }]).text).toContain(
    '| quota | 1 | 1 | 0 | 0 | 0 | 0 | 0 | 0 | 1 |',
  );
});
