import { expect, test } from 'vitest';
import { rescueWarnings } from '../../../src/cli/backup/backup-lines.ts';

const warningsOf = (...doubts: string[]) =>
  rescueWarnings({ rescued: { logs: [], lastEntry: 1, doubts } });

test('says the doubts of a rescued backup in words, also those of a newer drill', () => {
  expect(warningsOf('minority', 'other-release')).toEqual([
    'acknowledged writes may be missing, because too few voters had a whole log and the log may have been replayed by another release of etcd',
  ]);
  expect(warningsOf('x-ray', 'y-ray')).toEqual([
    'acknowledged writes may be missing, because a newer drill had a doubt',
  ]);
  expect(warningsOf()).toEqual([]);
});
