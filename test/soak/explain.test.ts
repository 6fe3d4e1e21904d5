import { expect, test } from 'vitest';
import { compare } from '../../soak/explain/judge.ts';
import type { Incident } from '../../src/explain/incidents.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';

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
  ['none', [], 'right'],
  ['none', [said(null)], 'wrong'],
] as const)('%s with %j is judged as %s', ([cause, incidents, outcome]) => {
  expect(compare(journalOf(cause), incidents)).toMatchObject({ outcome, isCostly: false });
});
