import { expect, test } from 'vitest';
import { explainError } from '../../../src/cli/recover/explain-error.ts';
import { EtcdError } from '../../../src/etcd/error.ts';

const message = 'etcdserver: mvcc: database space exceeded';
const target = { member: 'm1', address: 'm1:2379' };
const full = new EtcdError('Txn', 'm1', { kind: 'status', code: 8, message });

test('frees space in a full database without the revision that has the deleted keys', () => {
  expect(explainError(full, 292, ['--endpoints', 'm1:2379'], target).message).toBe(
    `Txn on m1 failed: ${message} (gRPC code 8). The database is full. In this order: \`etcdctl compact 292 --physical --command-timeout 10m --endpoints m1:2379\`, \`etcdctl defrag --command-timeout 10m --cluster --endpoints m1:2379\`, \`etcdctl alarm disarm --endpoints m1:2379\`. Compact to no later revision, because that removes the deleted keys for good. Then run the command again.`,
  );
  expect(explainError(full, undefined, [], target).message).toContain('Compact and defragment it');
});

test('sends nobody who is logged in to look for another user', () => {
  const refused = { kind: 'status', code: 16, message: 'etcdserver: invalid auth token' } as const;
  expect(explainError(new EtcdError('Range', 'm1', refused), 292, [], target).message).toMatch(
    /Name another member with `--endpoints`, and restart this one: /,
  );
});

test('does not blame the user if a learner refuses the login', () => {
  const refused = new EtcdError('Status', 'm2', {
    kind: 'never-sent',
    message: 'could not authenticate as root: etcdserver: rpc not supported for learner',
  });
  expect(explainError(refused, 292, [], target).message).toContain('name a voting member');
});

test.each([
  ['connection closed before the HTTP/2 handshake', 'This port may need TLS'],
  ['etcdserver: authentication failed, invalid user ID or password', 'Check the user and its'],
])('explains "%s" as other commands do', (said, remedy) => {
  const error = new EtcdError('Status', 'm1', { kind: 'never-sent', message: said });
  expect(explainError(error, 292, [], target).message).toContain(remedy);
});
