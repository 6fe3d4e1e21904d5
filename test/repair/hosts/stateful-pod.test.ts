import { expect, test } from 'vitest';
import type { MemberLocation } from '../../../src/cluster/external/identify-members.ts';
import { faultsInPod, healPod } from '../../../src/cluster/external/pods/heal-pod.ts';
import { awaitStopped } from '../../../src/cluster/external/pods/lifecycle.ts';
import { surveyPod } from '../../../src/cluster/external/pods/survey-pod.ts';
import { openHost } from '../../../src/repair/hosts/open-host.ts';
import { runCommand } from '../../../src/repair/step.ts';
import { startFakePods } from '../../fixtures/fake-pods.ts';

const open = (place: MemberLocation) =>
  openHost(place, {
    opened: new AsyncDisposableStack(),
    announce: (_title, work) => work(),
    isOperatorPaused: false,
  });

test.for([false, true])(
  '`fault heal` starts no pod that a repair has stopped (after a fault: %s)',
  async (isAfterFault) => {
    await using pods = await startFakePods();
    const place = pods.placeOf('etcd-1');
    if (isAfterFault) await awaitStopped(place.pod, 'fault');
    const host = await open(place);
    await runCommand(host.stop);
    expect(await healPod(place.pod)).toBe(
      'etcd-1: `drill restore` or `drill replace` has stopped it. If that was interrupted, run it again',
    );
    expect(await faultsInPod(place.pod)).toEqual([]);
    expect(pods.images.get('etcd-1')).toContain('#stopped-by-drill');
    await runCommand(host.start);
    expect(pods.images.get('etcd-1')).toBe('etcd:3.5');
  },
);

test('`fault heal` starts a pod that a fault has stopped', async () => {
  await using pods = await startFakePods();
  const { pod } = pods.placeOf('etcd-1');
  await awaitStopped(pod, 'fault');
  expect(await healPod(pod)).toBe('etcd-1: started');
  expect(pods.images.get('etcd-1')).toBe('etcd:3.5');
});

test('a pending update keeps faults and repairs from a pod, until it is held back as advised', async () => {
  await using pods = await startFakePods();
  const place = pods.placeOf('etcd-0');
  pods.rollout.updateRevision = 'second';
  const patch = `patch statefulset etcd -p '{"spec":{"updateStrategy":{"rollingUpdate":{"partition":3}}}}'`;
  expect((await surveyPod(place.pod)).lacks.deletion).toContain(patch);
  await expect(open(place)).rejects.toThrow(patch);
  pods.rollout.partition = 3;
  expect((await open(place)).member.name).toBe('etcd-0');
});

test('without a context in the cluster file, faults and repairs are refused', async () => {
  await using pods = await startFakePods();
  const place = pods.placeOf('etcd-0');
  const pod = { ...place.pod, context: undefined };
  const step = 'Add `context: NAME` below `kubernetes` in that file';
  expect((await surveyPod(pod)).lacks.access).toContain(step);
  await expect(open({ ...place, pod })).rejects.toThrow(step);
  expect((await surveyPod(place.pod)).lacks.access).toBeUndefined();
});
