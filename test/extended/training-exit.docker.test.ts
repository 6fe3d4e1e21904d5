import { expect, test } from 'vitest';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const repair = `rm -r /members/*/data/exports
for m in m1 m2 m3; do member start $m; done
until etcdctl endpoint health; do sleep 1; done; sleep 3`;
const breakLater = "setsid bash -c 'sleep 8; etcdctl del prices/ --prefix' >/dev/null 2>&1 &";

test.for([
  ['passes if the repair lasts', '', 0],
  ['fails if the cluster breaks within 10 s', breakLater, 1],
] as const)('leaving without `check` %s', async ([, last, code]) => {
  using folder = temporaryFolder();
  const { exitCode, stdout } = await drill(['train', 'members-exit', '--output', folder.path], {
    input: `${repair}\n${last}\nexit\n`,
  });
  expect(exitCode, stdout).toBe(code);
});

test('a member whose preallocated log file was deleted is repaired by a restart', async () => {
  using folder = temporaryFolder();
  const remove = 'rm /members/m3/data/etcd/member/wal/*.tmp';
  const { exitCode, stdout } = await drill(['train', 'members-exit', '--output', folder.path], {
    input: `${repair}\n${remove}\ncheck\nmember stop m3\n${repair}\nexit\n`,
  });
  expect(stdout).toContain('break again: m3 lacks the preallocated next file');
  expect(exitCode, stdout).toBe(0);
});

test('a member whose database file was moved away is not repaired', async () => {
  using folder = temporaryFolder();
  const move = 'mv /members/m3/data/etcd/member/snap/db /members/m3/data/db.old';
  const { exitCode, stdout } = await drill(['train', 'members-exit', '--output', folder.path], {
    input: `${repair}\n${move}\ncheck\nexit\n`,
  });
  expect(stdout).toContain('break again: m3 works with a database or log that was moved away');
  expect(exitCode).toBe(1);
});

test('`--for` does not count the time that it takes to prepare the cluster', async () => {
  using folder = temporaryFolder();
  const { stdout } = await drill(
    ['train', 'members-exit', '--for', '5s', '--output', folder.path],
    { input: 'sleep 2; echo typed-$((1 + 1))\nexit\n' },
  );
  expect(stdout).toContain('typed-2');
});
