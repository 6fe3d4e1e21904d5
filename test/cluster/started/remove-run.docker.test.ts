import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startHelper } from '../../../src/cluster/started/helper.ts';
import { type ResourceKind, labelsFor, nameOf } from '../../../src/cluster/started/naming.ts';
import { removeRun } from '../../../src/cluster/started/remove-run.ts';
import { connectEngine } from '../../../src/docker/connect-engine.ts';
import type { Engine } from '../../../src/docker/engine.ts';
import { ensureToolbox } from '../../../src/docker/images/ensure-toolbox.ts';
import { leftoversOf, newRun, silently } from '../../fixtures/docker/members.ts';

const engine = await connectEngine({ env: process.env });
const toolbox = await ensureToolbox({ engine, announce: silently });
const own = { run: newRun('own'), drill: 'remove' };
// Its name starts with the other's, so a match by prefix would remove both.
const foreign = { run: `${own.run}-2`, drill: 'remove' };

async function makeRun(identity: typeof own): Promise<void> {
  const network = nameOf(identity, 'net');
  await engine.docker.createNetwork({ Name: network, Labels: labelsFor(identity, 'network') });
  await engine.docker.createVolume({
    Name: nameOf(identity, 'm1-data'),
    Labels: labelsFor(identity, 'data'),
  });
  await startHelper(engine, identity, toolbox, 'lease');
  await box(identity, 'sidecar', 'm1-net', network);
  await (await box(identity, 'etcd', 'm1', network)).pause();
}

async function box(identity: typeof own, kind: ResourceKind, part: string, network: string) {
  const container = await engine.docker.createContainer({
    name: nameOf(identity, part),
    Image: toolbox,
    Entrypoint: ['sleep', '300'],
    Labels: labelsFor(identity, kind, 'm1'),
    HostConfig: { NetworkMode: network, Binds: [`${nameOf(identity, 'm1-data')}:/data`] },
  });
  await container.start();
  return container;
}

beforeAll(async () => void (await Promise.all([makeRun(own), makeRun(foreign)])));
afterAll(async () => {
  for (const { run } of [own, foreign]) await removeRun(engine, run);
  expect(await leftoversOf(engine, own.run)).toEqual([]);
  expect(await leftoversOf(engine, foreign.run)).toEqual([]);
});

test('removes everything of a run, even paused containers, and nothing else', async () => {
  const before = await leftoversOf(engine, foreign.run);
  const removed = await removeRun(engine, own.run);
  expect({ ...removed, containers: removed.containers.toSorted() }).toEqual({
    containers: ['helper', 'm1', 'm1-net'].map((part) => nameOf(own, part)),
    volumes: [nameOf(own, 'm1-data')],
    networks: [nameOf(own, 'net')],
    loopDevices: [],
  });
  expect(await leftoversOf(engine, own.run)).toEqual([]);
  expect(await leftoversOf(engine, foreign.run)).toEqual(before);
});

test('removes both of two networks with the same name, which a slow engine can create', async () => {
  const twice = { run: newRun('twice'), drill: 'remove' };
  const Name = nameOf(twice, 'net');
  for (let made = 0; made < 2; made += 1)
    await engine.docker.createNetwork({ Name, Labels: labelsFor(twice, 'network') });
  expect((await removeRun(engine, twice.run)).networks).toEqual([Name, Name]);
  expect(await leftoversOf(engine, twice.run)).toEqual([]);
});

test('removing a run again does nothing', async () => {
  expect(await removeRun(engine, own.run)).toEqual({
    containers: [],
    volumes: [],
    networks: [],
    loopDevices: [],
  });
});

test('removes what a pending request creates during the removal', async () => {
  const late = nameOf(own, 'm9-data');
  let looks = 0;
  const lately: Engine['docker'] = Object.create(engine.docker, {
    listVolumes: {
      async value(options: object) {
        const found = await engine.docker.listVolumes(options);
        looks += 1;
        if (looks === 1)
          await engine.docker.createVolume({ Name: late, Labels: labelsFor(own, 'data') });
        return found;
      },
    },
  }) as Engine['docker'];
  expect((await removeRun({ ...engine, docker: lately }, own.run)).volumes).toEqual([late]);
  expect(await leftoversOf(engine, own.run)).toEqual([]);
});

test('two concurrent removals of the same run both succeed', async () => {
  const [one, other] = await Promise.all([
    removeRun(engine, foreign.run),
    removeRun(engine, foreign.run),
  ]);
  expect(new Set([...one.containers, ...other.containers]).size).toBe(3);
  expect(await leftoversOf(engine, foreign.run)).toEqual([]);
});

test('can remove a run that another process is removing', async () => {
  const run = newRun('twice');
  for (let round = 0; round < 3; round += 1) {
    const labelled = labelsFor({ run, drill: 'remove' }, 'network');
    await engine.docker.createNetwork({ Name: `${run}-${round}`, Labels: labelled });
    const removals = Array.from({ length: 12 }, async (_, index) => {
      await pause(index * 5);
      await removeRun(engine, run);
    });
    await Promise.all(removals);
  }
  expect(await leftoversOf(engine, run)).toEqual([]);
});

test('waits while Docker refuses, because something still uses what it removes', async () => {
  const busy = { run: newRun('busy'), drill: 'remove' };
  const volume = nameOf(busy, 'm1-data');
  await engine.docker.createVolume({ Name: volume, Labels: labelsFor(busy, 'data') });
  const user = await engine.docker.createContainer({
    Image: toolbox,
    Entrypoint: ['sleep', '300'],
    HostConfig: { Binds: [`${volume}:/data`] },
  });
  const removal = removeRun(engine, busy.run);
  await pause(1000);
  await user.remove();
  expect((await removal).volumes).toEqual([volume]);
});
