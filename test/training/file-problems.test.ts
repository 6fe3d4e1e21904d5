import { expect, test } from 'vitest';
import { fileProblems } from '../../src/training/file-problems.ts';

const [db, log, next] = ['/data/snap/db', '/wal/etcd/1-9.wal', '/wal/etcd/0.tmp'];
const problems = (locked: string[], walFiles = ['0.tmp', '1-9.wal'], more = {}): string[] =>
  fileProblems({
    locked,
    walFolder: '/wal/etcd',
    snapFolder: '/data/snap',
    walFiles,
    snapFiles: ['db', '2-64.snap'],
    version: '3.6.16',
    printed: '',
    emptied: [],
    shortened: [],
    protectedFiles: ['/data/snap/db.copy'],
    freeBytes: 1e9,
    ...more,
  });

test.each<[string, string[]]>([
  ['has just started', [db, log, next]],
  ['has begun another log file', [db, log, '/wal/etcd/2-a.wal', '/wal/etcd/1.tmp']],
  ['defragments', [db, '/data/snap/db.tmp.123', log, next]],
])('a member that %s has its files', (_, locked) => {
  expect(problems(locked)).toEqual([]);
});

test.for([db, log, next])('a member needs %s', (file) => {
  const locked = [db, log, next].map((each) => (each === file ? `${each} (deleted)` : each));
  expect(problems(locked)).toEqual([`needs ${file}, which was deleted or replaced`]);
});

test.for(['/wal/0.tmp', '/wal/etcd/0.tmp.old', '/wal/etcd/old/0-0.wal'])(
  'a file that was moved to %s is missing',
  (moved) => {
    expect(problems([db, log, moved])).toEqual([`needs a file that was moved to ${moved}`]);
  },
);

test('a member that started on a full disk has no next log file', () => {
  expect(problems([db, log])).toEqual([
    'could not preallocate the next file of its write-ahead log',
  ]);
});

test('old log files may be purged, but not from the middle', () => {
  expect(problems([db, log, next], ['0.tmp', '09-1.wal', '0a-2.wal', '0b-3.wal'])).toEqual([]);
  expect(problems([db, log, next], ['0.tmp', '09-1.wal', '0b-3.wal'])).toEqual([
    'cannot start with a gap between the files of its write-ahead log',
  ]);
});

test.for([
  [{ emptied: ['1-9.wal'] }, 'cannot start: the log file 1-9.wal was truncated'],
  [{ shortened: ['0-0.wal'] }, 'cannot start: the log file 0-0.wal was truncated'],
  [{ protectedFiles: [db] }, `lacks the permission to read and write ${db}`],
  [{ protectedFiles: ['/data'] }, 'lacks the permission to read and write /data'],
  [{ freeBytes: 7 * 1024 ** 2 }, 'has only 7 MiB of free disk space'],
] as const)('a member with %j does not last', ([more, problem]) => {
  expect(problems([db, log, next], undefined, more)).toEqual([problem]);
});

test('a database that was renamed in its folder is missing', () => {
  expect(problems([`${db}.old`, log, next])).toEqual([`needs a file that was moved to ${db}.old`]);
});

const [created, received] = ['"starting local member"', '"applied incoming Raft snapshot"'];
test.for([
  ['3.6.16', '0-0.wal', created, true],
  ['3.6.16', '0-0.wal', `${created} ${received} "restarting local member"`, false],
  ['3.6.16', '0-0.wal', `${received} ${created}`, true],
  ['3.6.16', '1-9.wal', created, false],
  ['3.7.3', '1-9.wal', received, true],
] as const)(
  'without a snapshot file, %s with the log %s, after %s, starts: %s',
  ([version, first, printed, starts]) => {
    expect(
      problems([db, log, next], ['0.tmp', first], { version, printed, snapFiles: ['db'] }),
    ).toEqual(starts ? [] : ['cannot start without a `*.snap` file in /data/snap']);
  },
);

test('only the oldest log files may be empty, once they are unlocked', () => {
  const after = (...emptied: string[]) =>
    problems([db, '/wal/etcd/2-a.wal', next], ['0-0.wal', '1-9.wal', '2-a.wal'], { emptied });
  expect(after('0-0.wal', '1-9.wal')).toEqual([]);
  const withoutSnapshot = { emptied: ['0-0.wal'], snapFiles: ['db'] };
  expect(problems([db, log, next], ['0-0.wal', '1-9.wal'], withoutSnapshot)).toEqual([
    expect.stringContaining('without a `*.snap` file'),
  ]);
  expect(after('1-9.wal')).toEqual(['cannot start: the log file 1-9.wal was truncated']);
});
