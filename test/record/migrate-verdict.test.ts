import { expect, test } from 'vitest';
import { conclude, measurement } from '../../src/assertions/assertion.ts';
import { migratedVerdict } from '../../src/record/migrate-verdict.ts';

test.each([
  ['Known etcd bug 15247, which can delete keys: lease 1', { knownFlaw: '15247' }],
  ['m1 accepted a client (known etcd flaw: #22386, open)', { knownFlaw: '22386' }],
  ['m1 (etcd 3.6.16) crashed: panic', { etcdVersion: '3.6.16' }],
  ['Writes never resumed after the revert', { writesNeverResumed: true }],
  ['Revision 15247 is lost', {}],
])('reads the data of the stored violation "%s"', (message, data) => {
  const stored = conclude({ name: 'check' }, { violations: [message] });
  expect(migratedVerdict(stored)).toEqual({ ...stored, violations: [{ message, ...data }] });
});

test.each([
  ['election.time', 'Time to elect, at most', 'New leader', { isUpperBound: true }],
  ['election.time', 'Time to elect, at least', 'New leader', { isLowerBound: true }],
  [
    'election.time',
    'Time to elect',
    'New leader 1 s after quorum returned',
    { isAfterQuorum: true },
  ],
  ['rpo.writes', 'RPO', '2 acknowledged writes were lost', { isInSummary: true }],
  ['rpo.writes', 'RPO', 'Lost put #897', {}],
])('reads the data of the stored figure %s, "%s", beside "%s"', (name, label, held, data) => {
  const figure = measurement(name, label, 2);
  const stored = conclude({ name: 'check' }, { held, measurements: [figure] });
  expect(migratedVerdict(stored).measurements).toEqual([{ ...figure, ...data }]);
});
