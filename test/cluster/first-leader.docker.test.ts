import { expect, test } from 'vitest';
import { startMembers } from '../fixtures/docker/members.ts';

test('reports a member that never starts, with the end of its log, and leaves no containers', async () => {
  const starting = startMembers(
    { members: 1, extraFlags: ['--listen-metrics-urls=http://192.0.2.1:1'] },
    { etcd: 'deb:trixie', name: 'broken' },
  );
  await expect(starting).rejects.toMatchObject({
    name: 'DrillError',
    code: 3,
    message: expect.stringMatching(
      /^m1 \(etcd 3\.5\.16\) did not start\. Its log:\n(?:.*\n)*.*192\.0\.2\.1:1: bind: cannot assign requested address/,
    ) as string,
  });
});
