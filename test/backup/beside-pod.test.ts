import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { runBeside } from '../../src/backup/disks/run-beside.ts';
import { describeMember } from '../../src/cluster/external/describe/describe-member.ts';
import { startFakePods } from '../fixtures/fake-pods.ts';

test('the output of a script in a pod is whole, or an error', async () => {
  await using pods = await startFakePods();
  const place = pods.placeOf('etcd-1');
  const member = await describeMember({ ...place, pod: { ...place.pod, toolbox: 'toolbox:1' } });
  const read = (script: string) => runBeside(member, { script, withinMs: 20_000, consume: buffer });
  expect((await read('head -c 300001 /dev/zero')).equals(Buffer.alloc(300_001))).toBe(true);
  expect(await read('exit 0')).toHaveLength(0);
  await expect(read('echo unreadable >&2; exit 2')).rejects.toThrow('etcd-1: unreadable');
  writeFileSync(join(pods.folder, 'broken-0'), '');
  await expect(read('echo data')).rejects.toThrow('`kubectl exec` ended before its output did');
});
