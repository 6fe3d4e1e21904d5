import { describe, expect, test } from 'vitest';
import { runJsonOf } from '../../src/report/formats/run-json.ts';
import { reportModel } from '../../src/report/model.ts';
import { renderReport } from '../../src/report/page/render.ts';
import { hostile } from '../fixtures/hostile-run.ts';
import { manifest, rehearsal, rehearsedRun } from '../fixtures/rehearsal.ts';
import { shownOnTerminal as terminal } from '../fixtures/screen.ts';

describe('the report of a rehearsal', () => {
  const run = rehearsedRun();

  test('shows the backup on its page', () => {
    const page = renderReport(run);
    expect(page).toContain('Restored 120 keys (61.5 KiB) at revision 500 on 3 members.');
    expect(page).toContain('<td>/registry/pods/</td>');
    expect(page).toContain('✓ same');
    expect(page).toContain('ab'.repeat(32));
  });

  test('shows figures of the backup on the terminal, and none of a load', () => {
    const text = terminal(run);
    expect(text).toContain('/registry/pods/ 120 keys, 61.5 KiB');
    expect(text).toContain('5 s to restore the backup');
    expect(text).toContain('128 MiB');
    expect(text).not.toMatch(/Operations|Acknowledged writes/);
  });

  test('has the facts about the backup in run.json', () => {
    expect(runJsonOf(reportModel(run)).backup).toEqual(rehearsal);
  });
});

test('does not show the time of a rescue as the age of its data', () => {
  expect(renderReport(rehearsedRun())).toContain('backup of 2026-01-14');
  const page = renderReport(rehearsedRun({ manifest: { ...manifest, isRescued: true } }));
  expect(page).toContain('backup rescued at 2026-01-14');
  expect(page).not.toMatch(/backup of 2026|>taken</);
});

test('warns about an empty backup', () => {
  const snapshot = { ...rehearsal.snapshot, keys: 0, revision: 1 };
  expect(reportModel(rehearsedRun({ snapshot })).headline).toContain(
    'The backup has no keys (revision 1). Is it the right file?',
  );
});

test('shows which original members were learners', () => {
  const [voter] = rehearsal.snapshot.members;
  if (!voter) throw new Error('the file has no member');
  const members = [voter, { ...voter, name: 'new', isLearner: true }];
  const page = renderReport(rehearsedRun({ snapshot: { ...rehearsal.snapshot, members } }));
  const roles = [...page.matchAll(/<td>(voter|learner)<\/td>/g)].map(([, role]) => role);
  expect(roles).toEqual(['voter', 'learner']);
});

test('escapes text from the backup in HTML and on the terminal', () => {
  const run = rehearsedRun({
    snapshot: {
      ...rehearsal.snapshot,
      path: hostile,
      members: rehearsal.snapshot.members.map((member) => ({ ...member, name: hostile })),
    },
    prefixes: [{ prefix: hostile, keys: 1, bytes: 1, served: null }],
  });
  const page = renderReport(run);
  expect(page).not.toMatch(/<script>|<img|onerror="/);
  for (const out of [page, terminal(run)])
    for (const unseen of ['\u0000', '\u001B', '\u202E']) expect(out).not.toContain(unseen);
});

test.for([
  ['', 'learner, or promoted since'],
  ['3.6.0', 'learner'],
])('a learner in a file of storage version %j is shown as %j', ([version = '', role]) => {
  const members = rehearsal.snapshot.members.map((each) => ({ ...each, isLearner: true }));
  const run = rehearsedRun({ snapshot: { ...rehearsal.snapshot, version, members } });
  expect(renderReport(run)).toContain(`<td>${role}</td>`);
});
