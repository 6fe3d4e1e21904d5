import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type JournalEvent, journalEvent } from '../../src/record/journal/events.ts';
import { emptyHistory } from '../../src/record/journal/read.ts';
import { recordedRun } from '../../src/record/journal/recorded-run.ts';
import type { RepairFacts } from '../../src/record/repair.ts';
import { reportModel } from '../../src/report/model.ts';
import { renderReport } from '../../src/report/page/render.ts';
import { observation } from '../fixtures/probed-run.ts';

/** The journal of a real repair: the backup had 250 keys, and 12 writes followed it. 3 more followed the restore. */
const recorded = (name: string): JournalEvent[] =>
  readFileSync(new URL(`repairs/${name}.jsonl`, import.meta.url), 'utf8')
    .trim()
    .split('\n')
    .map((line) => journalEvent.parse(JSON.parse(line)));

const pageOf = (events: readonly JournalEvent[]) => renderReport(recordedRun(events, emptyHistory));

function firstScreen(events: readonly JournalEvent[]): string {
  const [top = ''] = /<h1.*<\/header>/s.exec(pageOf(events)) ?? [];
  return top.replaceAll(/(?:<[^>]*>|\s)+/g, ' ').trim();
}

test('a restore names the backup, the outage, the keys, what was dropped and the old data', () => {
  expect(firstScreen(recorded('restore'))).toBe(
    [
      '✓ Restored',
      'etcd1, etcd2 and etcd3 started from the backup of 2027-01-10 07:17:02 UTC, with an outage of 6.27 s.',
      '250 of 250 keys match on every member.',
      'Backup /srv/backups/etcd-20270110T071702011Z-r251.db, taken 2027-01-10 07:17:02 UTC, 53.9 s before this restore.',
      'Outage 6.27 s, from 2027-01-10 07:18:08 UTC.',
      'Dropped 12 writes since the backup, plus any that clients sent just before the members stopped.',
      'Old data In /data/etcd/member.before-4aef11aa of etcd1, etcd2 and etcd3.',
      'drill also saved it as the backup /srv/backups/before-restore/etcd-20270110T071807871Z-r263.db.',
      'To undo the restore, start with this command. It changes nothing, and shows what an undo would drop:',
      'drill restore --on prod.yaml --undo --id 4aef11aa Copy',
    ].join(' '),
  );
  expect(pageOf(recorded('restore'))).not.toMatch(/seed 0|<h2>Faults|class="figures"/);
});

test('an undo says what it has dropped, where that is, and that clients must restart', () => {
  expect(firstScreen(recorded('undo'))).toMatch(
    /^✓ Restore undone .* outage of 6\.65 s.* Dropped 3 writes since the restore.* Restored data In \/data\/etcd\/member\.undone-4aef11aa .* restart every client/,
  );
});

test('a replacement says how long the member had no vote, and where its old data is', () => {
  expect(firstScreen(recorded('replace'))).toMatch(
    /^✓ Replaced .* 262 keys .* drill stopped only etcd2, which was a voter again after 14\.1 s.* In \/data\/etcd\/member\.replaced-\w+ of etcd2\.$/,
  );
});

test('an interrupted restore says that the cluster may be down, and how to go on', () => {
  const shown = firstScreen(recorded('restore-interrupted'));
  expect(shown).toMatch(/^! Unfinished .* To go on: drill restore .* may still be down\.$/);
  expect(shown).not.toContain('Dropped');
});

const clusterId = '8f2a2ec5c0087dcb';

test.for<[string, RepairFacts, string]>([
  ['Dropped', { replaced: { revision: 900, clusterId: 'c2' } }, 'All data of the cluster c2'],
  ['Dropped', { replaced: { revision: 251, clusterId } }, 'drill found no write since the backup'],
  [
    'Dropped',
    { replaced: { revision: 40, clusterId } },
    'The cluster was at revision 40, behind the backup. If it had lost its data, the writes that it took since then are dropped.',
  ],
  ['Dropped', { dropsAfter: { revision: 251 } }, 'drill could not count them'],
  [
    'Backup',
    { backup: { path: 'a.db', takenAt: '2027-01-10T07:17:02Z', rescuedUpTo: 251 } },
    'a.db, rescued at 2027-01-10 07:17:02 UTC, with the data up to revision 251.',
  ],
  ['Outage', { wasDown: true }, 'The cluster was already down'],
  ['Outage', { staysDown: true }, 'The cluster may still be down'],
  ['Backup', { backup: { path: 'a.db' } }, 'its age is unknown'],
])('%s of a restore with %j', ([subject, facts, text]) => {
  const events = [...recorded('restore'), observation('repair', 99_000, facts as never)];
  const { repair } = reportModel(recordedRun(events, emptyHistory));
  expect(new Map(repair?.answers).get(subject)).toContain(text);
});

test('dropped writes are not counted if no member answered', () => {
  const isOfSave = (event: JournalEvent) =>
    event.type === 'observation' && 'replaced' in event.data;
  expect(firstScreen(recorded('restore').filter((event) => !isOfSave(event)))).toContain(
    'Dropped Every write since the backup. drill could not count them.',
  );
});

test('a restore whose keys could not be compared gets no tick', () => {
  const events = recorded('restore').map((event): JournalEvent => {
    if (event.type === 'run.ended') return { ...event, outcome: 'inconclusive', exitCode: 2 };
    if (event.type !== 'verdict') return event;
    const summary = 'The members refuse the login';
    return { ...event, verdict: { ...event.verdict, status: 'inconclusive', summary } };
  });
  expect(firstScreen(events)).toMatch(
    /^\? Restored, but not verified The members refuse the login/,
  );
});

test('a restore of 0.4, which recorded no facts, claims nothing about dropped writes', () => {
  const shown = firstScreen(recorded('restore').filter(({ type }) => type !== 'observation'));
  expect(shown).toMatch(/Backup \/srv\/backups\/\S+\.db Outage 6\.27 s, from [^.]+\.$/);
});
