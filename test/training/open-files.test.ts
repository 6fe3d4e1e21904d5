import { expect, test } from 'vitest';
import { dataFilesIn } from '../../src/cluster/external/data-files.ts';
import { problemsOf } from '../../src/training/open-files.ts';

const spare = 'open /wal/0.tmp';
const inPlace = 'held db';

test.for([
  [[inPlace, spare, 'disk 9000 9000 4096 50000 0'], []],
  [[spare, 'open /data/snap/db (deleted)'], ['needs /data/snap/db, which was deleted or replaced']],
  [[inPlace, spare, 'disk 256 256 4096 50000 0'], ['has only 1 MiB of free disk space']],
  [[inPlace, `${spare} (deleted)`], ['lacks the preallocated next file of its write-ahead log']],
  [[spare, 'open /data/db.old'], ['works with a database or log that was moved away']],
] as const)('a member with %j', ([lines, problems]) => {
  expect(problemsOf(dataFilesIn(lines.join('\n')))).toEqual(problems);
});
