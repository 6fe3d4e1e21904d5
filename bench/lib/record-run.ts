import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Operation } from '../../src/record/history/operation.ts';
import { openHistoryWriter } from '../../src/record/history/writer.ts';
import { journalSchema } from '../../src/record/journal/events.ts';
import { openJournal } from '../../src/record/journal/write.ts';
import { simulate } from '../checker/simulate.ts';
import { created, watched } from './watched.ts';

const members = ['m0', 'm1', 'm2'];
/** The simulation is faster than any disk, so it waits for the writer after this many. */
const operationsPerTurn = 20_000;
const pollMs = 50;

/** Records a simulated run of 100 clients, watched on three members. */
export async function recordRun(into: string, operations: number): Promise<void> {
  const journal = openJournal(join(into, 'journal.jsonl'));
  journal.write({
    type: 'run.started',
    t: 0,
    schema: journalSchema,
    run: 'million',
    drill: 'million',
    summary: 'A million operations.',
    startedAt: new Date().toISOString(),
    command: 'npm run bench:million',
    seed: 1,
    parameters: {},
    spec: {},
    versions: { drill: '0', etcd: 'simulated', etcdSource: '', engine: '', kernel: '' },
    assertions: [],
    notices: [],
  });
  const writer = openHistoryWriter(join(into, 'history.bin'));
  const watchers = watched(members);
  for (const begun of created(members)) writer.watch(begun);
  let lastMs = 0;
  let count = 0;
  const simulation = { operations, clients: 100, keys: 1000, seed: 1, mix: 'all' } as const;
  for (const operation of simulate(simulation)) {
    writer.operation(operation);
    for (const sent of watchers.add(operation)) writer.watch(sent);
    lastMs = operation.returnedMs;
    count += 1;
    if (count % operationsPerTurn === 0) await untilWritten(join(into, 'history.bin'));
  }
  writer.operation(finalRead(lastMs, watchers));
  await writer.close();
  await journal.close();
}

/** Waits until the file stops growing. */
async function untilWritten(path: string): Promise<void> {
  for (let before = -1, size = 0; size !== before;) {
    before = size;
    await pause(pollMs);
    ({ size } = await stat(path));
  }
}

function finalRead(lastMs: number, { state, revision }: ReturnType<typeof watched>): Operation {
  const kvs = state();
  return {
    client: 1_000_000,
    member: 'm0',
    invokedMs: lastMs + 1,
    returnedMs: lastMs + 2,
    request: { kind: 'range', key: '\0', end: '\0' },
    outcome: {
      status: 'ok',
      result: { kind: 'range', revision: revision(), kvs, count: kvs.length },
    },
  };
}
