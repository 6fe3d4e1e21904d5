import { expect, test } from 'vitest';
import type { IdentifiedMember } from '../../src/cluster/external/identify-members.ts';
import { survey } from '../../src/cluster/external/survey.ts';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { ensureToolbox } from '../../src/docker/images/ensure-toolbox.ts';
import { docker } from '../fixtures/docker/docker.ts';

const status = { version: '3.7.5' };

test('finds the dedicated disk behind a bind mount, if etcd does not run as root', async () => {
  const announce = <T>(_: string, task: () => Promise<T>) => task();
  const engine = await connectEngine({ env: process.env });
  const image = await ensureToolbox({ engine, announce });
  await using stack = new AsyncDisposableStack();
  const removed = (id: string): string =>
    stack.adopt(id, async () => void (await docker(['rm', '--force', '--volumes', id])));
  // The tmpfs stays mounted while this container runs.
  const disk = '--mount=type=volume,dst=/disk,volume-opt=type=tmpfs,volume-opt=device=tmpfs';
  const holder = removed(
    await docker(['run', '--detach', '--network=none', disk, '--entrypoint=sleep', image, '600']),
  );
  await docker(['exec', holder, 'install', '-d', '-m', '700', '-o', '1001', '/disk/etcd']);
  const mount = await docker(['inspect', '--format={{(index .Mounts 0).Source}}', holder]);
  const etcd = ['--entrypoint=', image, 'etcd', '--data-dir=/data'];
  const container = removed(await docker(['create', `--volume=${mount}/etcd:/data`, ...etcd]));

  const info = { id: '1', isLearner: false, peerUrls: ['http://10.0.0.1:2380'] };
  const member = { name: 'm1', container, info, status, listed: [] } as unknown as IdentifiedMember;
  const [surveyed] = await survey([member], announce);
  expect(surveyed?.lacks.disk).toBeUndefined();
});

const why = 'its container shares its processes with another etcd';

test.for([
  ['etcd', 'joins', 'etcd', why],
  ['etcd-v3.5', 'joins', 'etcd', why],
  ['etcd', 'is joined by', 'etcd', why],
  ['etcd-v3.5', 'is joined by', 'etcd', why],
  ['etcd', 'joins', 'app', undefined],
  ['etcd', 'is joined by', 'app', undefined],
] as const)('pause and stop of %s that %s %s', async ([own, how, other, refusal]) => {
  const announce = <T>(_: string, task: () => Promise<T>) => task();
  const image = await ensureToolbox({
    engine: await connectEngine({ env: process.env }),
    announce,
  });
  await using stack = new AsyncDisposableStack();
  const start = async (name: string, ...flags: string[]): Promise<string> => {
    const etcd = ['--entrypoint=sh', image, '-c', `cp /bin/sleep /tmp/${name}; /tmp/${name} 600`];
    const id = await docker(['run', '--detach', '--network=none', ...flags, ...etcd]);
    return stack.adopt(id, async () => void (await docker(['rm', '--force', id])));
  };
  const first = await start(how === 'joins' ? other : own);
  const second = await start(how === 'joins' ? own : other, `--pid=container:${first}`);
  const container = how === 'joins' ? second : first;

  const info = { id: '1', isLearner: false, peerUrls: ['http://10.0.0.1:2380'] };
  const member = { name: 'm1', container, info, status, listed: [] } as unknown as IdentifiedMember;
  const [surveyed] = await survey([member], announce);
  expect([surveyed?.lacks.name, surveyed?.lacks.stop]).toEqual([refusal, refusal]);
});
