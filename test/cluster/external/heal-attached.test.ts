import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { guestRuns } from '../../../src/cluster/external/guest-runs.ts';
import { healAttached } from '../../../src/cluster/external/heal-attached.ts';
import { type Engine, labels } from '../../../src/docker/engine.ts';

const places = [{ target: { member: 'm1', address: '127.0.0.1:1' }, container: 'etcd-1' }];

const ofHost = { NetworkMode: 'host', PidMode: 'host' };

/** An engine with one member, a sidecar for each run, and marks for the starts after which drill stopped the member. */
function engineWith(
  sidecars: Record<string, object>,
  State = { Running: true, Paused: false },
  marked = ['today'],
) {
  const docker = {
    listContainers: async () =>
      Object.keys(sidecars).map((run) => ({ Id: run, Labels: { [labels.run]: run } })),
    listVolumes: async () => ({
      Volumes: marked.map((at) => ({ Labels: { 'io.etcd-drill.started-at': at } })),
    }),
    getVolume: () => ({ remove: async () => undefined }),
    getContainer: (name: string) => ({
      inspect: async () => ({
        Id: `id-${name}`,
        State: { ...State, StartedAt: 'today' },
        HostConfig: sidecars[name] ?? ofHost,
      }),
      unpause: async () => void (State.Paused = false),
    }),
  };
  return { docker } as unknown as Engine;
}

test('runs on other clusters are left alone', async () => {
  const engine = engineWith({
    network: { NetworkMode: 'container:id-etcd-1', VolumesFrom: null },
    disk: { NetworkMode: 'none', VolumesFrom: ['id-etcd-1'] },
    other: { NetworkMode: 'container:id-etcd-9', VolumesFrom: null },
  });
  expect(await guestRuns(engine, places)).toEqual(['network', 'disk']);
});

test('a container that somebody paused after drill had started it again stays paused', async () => {
  const state = { Running: true, Paused: true };
  const engine = engineWith({}, state, ['yesterday']);
  expect(await healAttached(places, async () => engine)).toEqual([
    'etcd-1: paused, but not by drill. If it should run: `docker unpause etcd-1`',
  ]);
  expect(state.Paused).toBe(true);
});

test('a container that drill paused is resumed', async () => {
  const state = { Running: true, Paused: true };
  const engine = engineWith({}, state);
  expect(await healAttached(places, async () => engine)).toEqual(['etcd-1: resumed']);
  expect(state.Paused).toBe(false);
});

test('a member that cannot be reached does not keep the faults of the others active', async () => {
  const state = { Running: true, Paused: true };
  const engine = engineWith({}, state);
  const { getContainer } = engine.docker;
  const gone = { inspect: () => Promise.reject(new Error('no such container')) };
  const connect = async () => (await setImmediate(), engine);
  Object.assign(engine.docker, {
    getContainer: (name: string) => (name === 'gone' ? gone : getContainer(name)),
  });
  const all = [{ target: { member: 'm2', address: '127.0.0.1:2' }, container: 'gone' }, ...places];
  await expect(healAttached(all, connect)).rejects.toThrow(
    'gone: no such container\netcd-1: resumed',
  );
  expect(state.Paused).toBe(false);
});

test('a container in a crash loop does not run', async () => {
  const state = { Running: true, Paused: false, Restarting: true };
  const engine = engineWith({}, state);
  expect(await healAttached(places, async () => engine)).toEqual([
    'etcd-1: it keeps restarting. See `docker logs etcd-1`',
  ]);
});

test('a sidecar that could not be told to revert stays', async () => {
  const Labels = { [labels.kind]: 'guest', [labels.run]: 'a' };
  const HostConfig = { NetworkMode: 'container:id-etcd-1' };
  const removed: string[] = [];
  const docker = {
    listContainers: async () =>
      removed.length > 0 ? [] : [{ Id: 'a', Names: ['/a'], State: 'running', Labels }],
    listVolumes: async () => ({ Volumes: [] }),
    listNetworks: async () => [],
    getContainer: (name: string) => ({
      inspect: async () => ({
        Id: `id-${name}`,
        State: { Running: true },
        HostConfig: name === 'a' ? HostConfig : ofHost,
      }),
      exec: () => Promise.reject(new Error('no space left on device')),
      remove: async () => void removed.push(name),
    }),
  };
  await expect(
    healAttached(places, async () => ({ docker }) as unknown as Engine),
  ).rejects.toMatchObject({
    code: 4,
    message: expect.stringContaining('may have faults left') as string,
  });
  expect(removed).toEqual([]);
});
