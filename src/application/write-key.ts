import type { EtcdClient } from '../etcd/client.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { eventually, sleep } from '../lib/wait.ts';
import type { Gate } from '../load/gate.ts';
import type { Request, Result } from '../record/history/operation.ts';
import { nextValue, valuesIn } from './values.ts';

export interface KeyContext {
  /** Of the voting members. */
  readonly clients: () => readonly EtcdClient[];
  readonly gate: Gate;
  /** The cluster outlives drill, so the key is deleted at the end. */
  readonly isShared: boolean;
}

export interface KeyWriter extends AsyncDisposable {
  /** The newest value that was sent for the key, among all numbers in a text. */
  newestIn(output: string): number | undefined;
}

const deadlineMs = 1000;
const answersWithinMs = 20_000;

/** Writes new values to a key until disposed. Throws if the key has a value of somebody else. */
export async function keepWriting(
  key: string,
  everyMs: number,
  { clients, gate, isShared }: KeyContext,
  onWritten: (value: number) => void,
): Promise<KeyWriter> {
  const ask = (request: Request, code: DrillError['code']): Promise<Result> =>
    eventually({ subject: `an answer about ${key}`, withinMs: answersWithinMs, code }, async () => {
      let reason = 'there is no member';
      for (const client of clients()) {
        const outcome = await client.perform(request, { deadlineMs });
        if (outcome.status === 'ok') return outcome.result;
        reason = outcome.error.message;
      }
      throw new Error(reason);
    });
  const found = await ask({ kind: 'range', key }, exitCode.couldNotRun);
  // A run that was killed leaves its last value.
  if (found.kind === 'range' && found.kvs.some(({ value }) => `${valuesIn(value)[0]}` !== value))
    throw new DrillError(
      `The key ${JSON.stringify(key)} exists, and \`shows\` would overwrite it. Name a key that the application watches, but does not need.`,
    );
  const stopping = new AbortController();
  const sent = new Set<number>();
  const write = async (): Promise<void> => {
    for (let failures = 0; !stopping.signal.aborted; await sleep(everyMs, stopping.signal)) {
      await gate.passed(stopping.signal);
      const value = nextValue();
      sent.add(value);
      const client = clients()[failures % clients().length];
      const outcome = await client?.perform(
        { kind: 'put', key, value: `${value}` },
        { deadlineMs },
      );
      if (outcome?.status === 'ok') onWritten(value);
      else failures += 1;
    }
  };
  const writing = write();
  return {
    newestIn: (output) =>
      valuesIn(output)
        .filter((value) => sent.has(value))
        .toSorted((one, other) => other - one)[0],
    async [Symbol.asyncDispose]() {
      stopping.abort();
      await writing;
      if (isShared) await ask({ kind: 'delete', key }, exitCode.notRemoved);
    },
  };
}
