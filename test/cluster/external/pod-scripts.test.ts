import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { describeMember } from '../../../src/cluster/external/describe/describe-member.ts';
import { readEnd } from '../../../src/cluster/external/describe/read-end.ts';
import { whyHookMayRemove } from '../../../src/cluster/external/pods/pre-stop-hook.ts';
import { readEtcdPod } from '../../../src/cluster/external/pods/read-pod.ts';
import { awaitScript, isInScript } from '../../../src/cluster/external/pods/start-script.ts';
import { explainOutage } from '../../../src/diagnosis/down/explain-down.ts';
import { runTool } from '../../../src/repair/hosts/stateful-pod.ts';
import { startFakePods } from '../../fixtures/fake-pods.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

const line = (level: string, msg: string, fields = {}): string =>
  JSON.stringify({ level, caller: 'etcdmain/etcd.go:1', msg, ...fields });
const ofScript = `INFO ==> Cluster is healthy\n${line('warn', 'retrying of unary invoker failed')}\n`;
const ofEtcd = line('info', 'starting an etcd server');
const withScript = (variables: Record<string, string> = {}) => ({
  command: ['/scripts/start'],
  env: Object.entries(variables).map(([name, value]) => ({ name, value })),
});

describe('a script that hangs in a running container', () => {
  const bootstrapped = line('fatal', 'discovery failed', {
    error: 'member 1 has already been bootstrapped',
  });

  async function findingFor(
    files: string[],
    exitCode: number | undefined,
    previousLog = '',
    ageMs = 600_000,
  ) {
    using data = temporaryFolder();
    mkdirSync(join(data.path, 'member/wal'), { recursive: true });
    for (const file of files) writeFileSync(join(data.path, 'member/wal', file), '');
    await using pods = await startFakePods({
      container: withScript({ ETCD_DATA_DIR: data.path }),
      status: {
        state: { running: { startedAt: new Date(Date.now() - ageMs).toISOString() } },
        ...(exitCode !== undefined && { lastState: { terminated: { exitCode } } }),
      },
      log: ofScript,
      previousLog,
    });
    const member = await describeMember(pods.placeOf('etcd-2'));
    const value = { runsAs: 'pod', dataFolder: '/data', ...(await readEnd(member, undefined)) };
    const silent = [{ name: 'etcd-2', address: '', error: 'no answer', machine: { value } }];
    expect(pods.added).toEqual([]);
    return explainOutage({ clusterFile: 'c.yaml', size: 3, silent, alone: [], hasQuorum: true })[0];
  }

  const lost = { code: 'lost-data', commands: ['drill replace etcd-2 --on c.yaml'] };

  test('has its cause in the log of the container before', async () => {
    expect(await findingFor([], 1, bootstrapped)).toMatchObject({
      ...lost,
      why: expect.stringContaining('has already been bootstrapped'),
    });
    const full = line('fatal', 'failed to save', { error: 'no space left on device' });
    expect(await findingFor(['0.wal'], 1, full)).toMatchObject({ code: 'full-disk' });
  });

  test.for([137, undefined])('has lost its data even if no log says so (%s)', async (code) => {
    expect(await findingFor([], code, ofScript)).toMatchObject(lost);
  });

  test('is not assumed in its first seconds, unless etcd has failed without data before', async () => {
    expect(await findingFor(['0.wal'], 1, bootstrapped, 0)).toMatchObject({ code: 'waiting' });
    expect(await findingFor([], undefined, '', 0)).toMatchObject({ code: 'waiting' });
    expect(await findingFor([], 1, bootstrapped, 0)).toMatchObject(lost);
  });

  test('is only slow if it has its data, and was stopped before', async () => {
    expect(await findingFor(['0.wal'], 143, ofEtcd)).toMatchObject({ code: 'waiting' });
  });
});

describe('a temporary etcd', () => {
  test('is waited out, until the log shows the real one', async () => {
    const changes = { container: withScript(), log: ofScript };
    await using pods = await startFakePods(changes);
    const etcd = await readEtcdPod(pods.placeOf('etcd-0').pod);
    setTimeout(() => (changes.log += ofEtcd), 300);
    await awaitScript(etcd);
    expect(changes.log).toContain(ofEtcd);
  });

  test.for([{}, withScript({ ETCD_LOG_LEVEL: 'warn' }), withScript({ ETCD_LOG_OUTPUTS: '/log' })])(
    'is not assumed without a script, or if etcd logs no start: %j',
    async (container) => {
      await using pods = await startFakePods({ container, log: ofScript });
      expect(await isInScript(await readEtcdPod(pods.placeOf('etcd-0').pod))).toBe(false);
    },
  );
});

test('a tool that the image lacks fails at once, with the words of the kubelet', async () => {
  const message = 'exec: "head": executable file not found in $PATH';
  const ephemeralStatus = {
    state: { waiting: { reason: 'RunContainerError', message } },
    lastState: { terminated: { exitCode: 128, reason: 'StartError', message } },
  };
  await using pods = await startFakePods({ ephemeralStatus });
  const etcd = await readEtcdPod(pods.placeOf('etcd-0').pod);
  await expect(runTool({ etcd, image: 'etcd:3.6' }, ['head'])).rejects.toThrow(message);
});

describe('a `preStop` hook', () => {
  /** `FILE` is a file of the image with this script. */
  async function objectionTo(words: string[], script?: string) {
    using image = temporaryFolder();
    const file = join(image.path, 'prestop.sh');
    if (script !== undefined) writeFileSync(file, script);
    const command = words.map((word) => word.replace('FILE', file));
    const container = { lifecycle: { preStop: { exec: { command } } } };
    await using pods = await startFakePods({ container });
    return await whyHookMayRemove(await readEtcdPod(pods.placeOf('etcd-0').pod));
  }
  const removes = '#!/bin/sh\netcdctl member remove "$ID"\n';

  test.for([
    [['FILE'], '#!/bin/bash\n\n# nothing\n'],
    [['/bin/bash', '-ec', 'FILE'], 'set -o errexit\nsleep 5\nexit 0'],
    [['/bin/sh', '-c', 'sleep 5']],
    [['/bin/sleep', '5']],
  ] as [string[], string?][])('that at most sleeps is no obstacle: %j', async ([words, script]) => {
    expect(await objectionTo(words, script)).toBeUndefined();
  });

  test.for([
    [['FILE'], removes, 'it does more than sleep'],
    [['sh', '-c', 'sleep 5; etcdctl member remove 1'], '', 'it does more than sleep'],
    [['FILE'], `${'#\n'.repeat(2000)}${removes}`, 'cannot read'],
    [['FILE'], undefined, 'cannot read'],
  ] as [string[], string | undefined, string][])(
    'is one otherwise (%#)',
    async ([words, script, why]) => {
      expect(await objectionTo(words, script)).toContain(why);
    },
  );

  const removing = { lifecycle: { preStop: { exec: { command: ['sh', '-c', removes] } } } };

  test('is to be taken out only while all members are healthy', async () => {
    const changes = { container: removing, readyReplicas: 3 };
    await using pods = await startFakePods(changes);
    const etcd = await readEtcdPod(pods.placeOf('etcd-0').pod);
    expect(await whyHookMayRemove(etcd)).toContain('Take the hook out');
    changes.readyReplicas = 2;
    expect(await whyHookMayRemove(etcd, { runInImage: async () => undefined })).toBe(
      'its `preStop` hook may remove it from the cluster: it does more than sleep. Do not change the StatefulSet while a member is down, because that restarts the others. To repair it anyway, add `allowPreStop: true` below `kubernetes` in the cluster file; a restore cannot be undone if the hook does remove members',
    );
  });

  test('can be allowed for repairs, but not for faults', async () => {
    await using pods = await startFakePods({ container: removing });
    const etcd = await readEtcdPod({ ...pods.placeOf('etcd-0').pod, allowPreStop: true });
    expect(await whyHookMayRemove(etcd, { runInImage: async () => undefined })).toBeUndefined();
    expect(await whyHookMayRemove(etcd)).toContain('it does more than sleep');
  });

  test('is read in the image by a repair, if its container does not run', async () => {
    const container = { lifecycle: { preStop: { exec: { command: ['/no/such/prestop'] } } } };
    await using pods = await startFakePods({ container });
    const etcd = await readEtcdPod(pods.placeOf('etcd-0').pod);
    expect(await whyHookMayRemove(etcd, { runInImage: async () => '#!/bin/sh' })).toBeUndefined();
    expect(await whyHookMayRemove(etcd, { runInImage: async () => removes })).toContain(
      'more than',
    );
  });
});
