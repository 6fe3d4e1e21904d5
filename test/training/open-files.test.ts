import { expect, test } from 'vitest';
import { dataFilesIn } from '../../src/cluster/external/data-files.ts';
import { problemsOf } from '../../src/training/open-files.ts';

const spare = 'open /wal/0.tmp';

test.for([
  [[spare, 'disk 9000 9000 4096 50000 0'], []],
  [[spare, 'open /data/snap/db (deleted)'], ['needs /data/snap/db, which was deleted or replaced']],
  [[spare, 'disk 256 256 4096 50000 0'], ['has only 1 MiB of free disk space']],
  [[`${spare} (deleted)`], ['lacks the preallocated next file of its write-ahead log']],
] as const)('a member with %j', ([lines, problems]) => {
  expect(problemsOf(dataFilesIn(lines.join('\n')))).toEqual(problems);
});
