import type { Client } from '../cluster/client.ts';
import { allSettled } from '../lib/all-settled.ts';
import { sleep } from '../lib/wait.ts';
import type { Recorder } from './recorder.ts';

export interface WatchedServices {
  /** Leaves out the jobs that have exited with 0 by now, before the drill begins. */
  forgetJobs(): Promise<void>;
  /** Records the containers that have ended. Docker gets `withinMs` for those that it is about to restart. */
  recordExits(withinMs: number, signal: AbortSignal): Promise<void>;
}

const lookEveryMs = 250;

/** Records the containers of the application, and what becomes of them. */
export async function watchServices(
  clients: readonly Client[],
  { nowMs, write }: Recorder,
): Promise<WatchedServices> {
  for (const { name } of clients)
    write({ type: 'observation', t: nowMs(), name: 'client', data: { name } });
  let watched = clients;
  const states = () =>
    allSettled(watched.map(async (client) => ({ client, ...(await client.state()) })));
  const startedAt = new Map((await states()).map(({ client, StartedAt }) => [client, StartedAt]));
  return {
    async forgetJobs() {
      watched = (await states())
        .filter(({ Status, ExitCode }) => Status !== 'exited' || ExitCode !== 0)
        .map(({ client }) => client);
    },
    async recordExits(withinMs, signal) {
      const untilMs = nowMs() + withinMs;
      let last = await states();
      while (last.some(({ Status }) => Status === 'restarting') && nowMs() < untilMs) {
        await sleep(lookEveryMs, signal);
        signal.throwIfAborted();
        last = await states();
      }
      for (const { client, Status, StartedAt, ExitCode } of last) {
        const isRunning = Status === 'running';
        if (isRunning && StartedAt === startedAt.get(client)) continue;
        const data = { name: client.name, ...(!isRunning && { exitCode: ExitCode }) };
        write({ type: 'observation', t: nowMs(), name: 'client-ended', data });
      }
      const data = { count: last.length };
      if (clients.length > 0)
        write({ type: 'observation', t: nowMs(), name: 'clients-inspected', data });
    },
  };
}
