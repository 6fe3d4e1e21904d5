import { expect, test } from 'vitest';
import type { IdentifiedMember } from '../../src/cluster/attached/identify-members.ts';
import { survey } from '../../src/cluster/attached/survey.ts';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { ensureToolbox } from '../../src/docker/images/ensure-toolbox.ts';
import { docker } from '../fixtures/docker/docker.ts';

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
  const member = { name: 'm1', container, info, listed: [] } as unknown as IdentifiedMember;
  const [surveyed] = await survey([member], announce);
  expect(surveyed?.lacks.disk).toBeUndefined();
});

test('does not pause or stop a container that shares its processes with another etcd', async () => {
  const announce = <T>(_: string, task: () => Promise<T>) => task();
  const image = await ensureToolbox({
    engine: await connectEngine({ env: process.env }),
    announce,
  });
  await using stack = new AsyncDisposableStack();
  const start = async (...flags: string[]): Promise<string> => {
    const etcd = ['--entrypoint=sh', image, '-c', 'cp /bin/sleep /tmp/etcd; exec /tmp/etcd 600'];
    const id = await docker(['run', '--detach', '--network=none', ...flags, ...etcd]);
    return stack.adopt(id, async () => void (await docker(['rm', '--force', id])));
  };
  const container = await start(`--pid=container:${await start()}`);

  const info = { id: '1', isLearner: false, peerUrls: ['http://10.0.0.1:2380'] };
  const member = { name: 'm1', container, info, listed: [] } as unknown as IdentifiedMember;
  const [surveyed] = await survey([member], announce);
  const why = 'its container shares its processes with another etcd';
  expect(surveyed?.lacks).toMatchObject({ name: why, stop: why });
});
