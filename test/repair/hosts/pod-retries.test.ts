import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { filesContainer } from '../../../src/cluster/external/pods/files-container.ts';
import { readEtcdPod } from '../../../src/cluster/external/pods/read-pod.ts';
import { openHost } from '../../../src/repair/hosts/open-host.ts';
import { command, runCommand } from '../../../src/repair/step.ts';
import { startFakePods } from '../../fixtures/fake-pods.ts';

type Pods = Awaited<ReturnType<typeof startFakePods>>;

function placeIn(pods: Pods) {
  const place = pods.placeOf('etcd-1');
  return { ...place, pod: { ...place.pod, toolbox: 'toolbox:1' } };
}

const hostIn = (pods: Pods) =>
  openHost(placeIn(pods), {
    opened: new AsyncDisposableStack(),
    announce: (_title, work) => work(),
    isOperatorPaused: false,
  });

test.for([429, 503, 0])('a pod is stopped and started after the status %i', async (status) => {
  await using pods = await startFakePods();
  const host = await hostIn(pods);
  pods.refusals.push(status);
  await runCommand(host.stop);
  expect(pods.images.get('etcd-1')).toContain('#stopped-by-drill');
  pods.refusals.push(status);
  await runCommand(host.start);
  expect(pods.images.get('etcd-1')).toBe('etcd:3.5');
  expect(pods.refusals).toEqual([]);
});

test('a missing permission ends the wait at once', async () => {
  await using pods = await startFakePods();
  const host = await hostIn(pods);
  pods.refusals.push(403);
  await expect(runCommand(host.stop)).rejects.toThrow('Kubernetes says: status 403.');
});

test('a script runs again if `kubectl exec` has worked and then fails, but not if the script does', async () => {
  await using pods = await startFakePods();
  const { files } = await hostIn(pods);
  writeFileSync(join(pods.folder, 'broken-1'), '');
  await expect(runCommand(command(files, ['true']))).rejects.toThrow('unable to upgrade');
  await runCommand(command(files, ['true']));
  writeFileSync(join(pods.folder, 'broken-0'), '');
  expect(await runCommand(command(files, ['echo moved']))).toBe('moved\n');
  const runs = join(pods.folder, 'runs');
  const failing = command(files, [`echo ran >>'${runs}'`, 'echo The disk is full. >&2', 'false']);
  await expect(runCommand(failing)).rejects.toThrow(/^etcd-1: The disk is full\.$/);
  expect(readFileSync(runs, 'utf8')).toBe('ran\n');
});

test('a failed attempt to add the container for files is forgotten, and a good one is kept', async () => {
  await using pods = await startFakePods();
  const etcd = await readEtcdPod(placeIn(pods).pod);
  pods.refusals.push(404);
  await expect(filesContainer(etcd)).rejects.toThrow('status 404');
  const names = [await filesContainer(etcd), await filesContainer(etcd)];
  expect(pods.added).toHaveLength(1);
  expect(names).toEqual([pods.added[0]?.name, pods.added[0]?.name]);
});
