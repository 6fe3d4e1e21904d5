/** @module-tag long */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { durable } from '../../src/assertions/durable.ts';
import type { Member } from '../../src/cluster/member.ts';
import { exitCode } from '../../src/lib/errors.ts';
import { readHistory } from '../../src/record/history/read.ts';
import { ensureToolbox } from '../../src/docker/images/ensure-toolbox.ts';
import { eventsOf } from '../../src/record/journal/recorded-run.ts';
import { loadSpec } from '../../src/load/spec.ts';
import { startClients } from '../../src/run/clients.ts';
import { judgeSaved } from '../../src/run/judge-saved.ts';
import { openRecorder } from '../../src/run/recorder.ts';
import { UndoStack } from '../../src/lib/undo-stack.ts';
import { eventually } from '../../src/lib/wait.ts';
import { type TestMembers, silently, startMembers } from '../fixtures/docker/members.ts';
import { runOf } from '../fixtures/run-builder.ts';

let etcds: TestMembers;
let m1: Member;
let folder: string;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'drill-epochs-'));
  etcds = await startMembers({ members: 1 }, { name: 'epochs' });
  m1 = etcds.cluster.member('m1');
}, 120_000);
afterAll(async () => {
  await etcds?.[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
}, 60_000);

/** Runs a program of the etcd image in the member's container. */
async function runInEtcd(...command: string[]): Promise<string> {
  const container = etcds.engine.docker.getContainer(m1.etcdContainer);
  const exec = await container.exec({
    Cmd: command,
    AttachStdout: true,
    AttachStderr: true,
    Tty: true,
  });
  const output = await text(await exec.start({ Tty: true }));
  const { ExitCode } = await exec.inspect();
  if (ExitCode !== 0) throw new Error(`${command.join(' ')} ended with ${ExitCode}: ${output}`);
  return output;
}

/** Saves a snapshot and restores it to a new folder. Returns the revision of the snapshot. */
async function saveAndRestore(name: string, ...flags: string[]): Promise<number> {
  await runInEtcd('etcdctl', '--endpoints=127.0.0.1:2379', 'snapshot', 'save', `/data/${name}.db`);
  const status = await runInEtcd('etcdutl', 'snapshot', 'status', `/data/${name}.db`, '-w', 'json');
  const url = `http://${m1.address}:2380`;
  const place = [
    '--name=m1',
    `--initial-cluster=m1=${url}`,
    `--initial-advertise-peer-urls=${url}`,
  ];
  const into = [`/data/${name}.db`, `--data-dir=/data/${name}`];
  await runInEtcd('etcdutl', 'snapshot', 'restore', ...into, ...place, ...flags);
  return (JSON.parse(status.slice(status.indexOf('{'))) as { revision: number }).revision;
}

/** Replaces the member's data with a restored folder. The member must not be running. */
async function replaceData(name: string): Promise<void> {
  const { docker } = etcds.engine;
  const { Mounts } = await docker.getContainer(m1.etcdContainer).inspect();
  const disk = Mounts.find(({ Destination }) => Destination === '/data')?.Name;
  const toolbox = await ensureToolbox({ engine: etcds.engine, announce: silently });
  const container = await docker.createContainer({
    Image: toolbox,
    Entrypoint: ['sh', '-c', `rm -rf /data/etcd && mv /data/${name} /data/etcd`],
    HostConfig: { Binds: [`${disk}:/data`], NetworkMode: 'none' },
  });
  try {
    await container.start();
    const { StatusCode } = (await container.wait()) as { StatusCode: number };
    expect(StatusCode).toBe(0);
  } finally {
    await container.remove({ force: true });
  }
}

test('a restore, a forced cluster and a restore with a revision bump under load each start an epoch', async () => {
  const recorder = openRecorder(
    folder,
    () => undefined,
    (error) => {
      throw error;
    },
  );
  const [started] = eventsOf(runOf({}), 'run.started');
  if (started === undefined) throw new Error('no run.started');
  const asked = [{ name: 'durable', options: { allowedLoss: 'after-restore' } }];
  recorder.write({ ...started, assertions: asked });
  const undo = new UndoStack();
  const { signal } = new AbortController();
  const others = { leases: { clients: 3 }, lock: { clients: 3 } };
  const spec = loadSpec({ clients: 5, ratePerSecond: 200, ...others });
  const clients = await startClients(etcds.cluster, spec, 11, recorder, undo);
  const waitForWrites = async (more: number): Promise<void> => {
    const enough = clients.progress().acknowledgedWrites + more;
    await eventually(
      { subject: `${more} more writes`, withinMs: 20_000, code: exitCode.inconclusive, signal },
      () => clients.progress().acknowledgedWrites >= enough || undefined,
    );
  };
  const startOn = (name: string) => async () => {
    await replaceData(name);
    await m1.start();
  };
  const begin = clients.beginEpoch.bind(clients, etcds.cluster);

  await waitForWrites(50);
  const first = await saveAndRestore('first');
  await waitForWrites(50);
  await m1.kill();
  const plain = { kind: 'restore', restoredRevision: first } as const;
  expect(await begin(plain, startOn('first'), signal)).toMatchObject(plain);

  await waitForWrites(50);
  await m1.kill();
  const forced = { kind: 'force-new-cluster' } as const;
  await begin(forced, () => m1.restart({ flags: ['--force-new-cluster'] }), signal);

  await waitForWrites(50);
  const bump = 1_000_000_000;
  await m1.restart(); // without the flag
  await waitForWrites(20);
  const last = await saveAndRestore('last', `--bump-revision=${bump}`, '--mark-compacted');
  await waitForWrites(20);
  await m1.kill();
  const bumpedTo = last + bump;
  const bumped = { kind: 'restore', restoredRevision: last, bumpedTo } as const;
  expect(await begin(bumped, startOn('last'), signal)).toMatchObject({
    ...bumped,
    compactRevision: bumpedTo,
  });
  await waitForWrites(50);
  await clients.recordFinalState(etcds.cluster);
  expect(await undo.unwind(10_000)).toEqual([]);
  await recorder.history.close();
  await recorder.close();

  // From the files alone, like `drill check`.
  const { verdicts } = await judgeSaved(folder);
  const verdictOf = (name: string) => verdicts.find(({ assertion }) => assertion === name);
  expect(verdictOf('kv.linearizable')?.summary).toMatch(/ operations checked$/);
  expect(verdictOf('kv.linearizable')).toMatchObject({ status: 'held', counts: { epochs: 4 } });
  expect(verdictOf('watch.reliable')).toMatchObject({ status: 'held' });

  const kept = verdictOf('durable');
  expect(kept?.summary).toContain(` not in epoch 2 (restored at revision ${first}): `);
  expect(kept?.status).toBe('held');
  expect(kept?.counts['epoch 1: leftBehind']).toBeGreaterThanOrEqual(40);
  // etcd drops acknowledged entries that its WAL does not mark as committed: on a slow disk, one of each client.
  const writers = spec.clients + others.leases.clients + others.lock.clients;
  expect(kept?.counts['epoch 2: leftBehind']).toBeLessThanOrEqual(writers);
  expect(kept?.counts['epoch 3: leftBehind']).toBeGreaterThanOrEqual(15);

  const run = { events: recorder.events, history: readHistory(join(folder, 'history.bin')) };
  expect(durable().judge(run).status).toBe('violated');
}, 120_000);
