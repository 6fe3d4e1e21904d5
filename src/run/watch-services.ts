import type { Client } from '../cluster/client.ts';
import { allSettled } from '../lib/all-settled.ts';
import type { Recorder } from './recorder.ts';

/** Records the containers of the application. The returned function records those that have ended since. */
export async function watchServices(
  clients: readonly Client[],
  { nowMs, write }: Recorder,
): Promise<() => Promise<void>> {
  for (const { name } of clients)
    write({ type: 'observation', t: nowMs(), name: 'client', data: { name } });
  const states = () =>
    allSettled(clients.map(async (client) => ({ name: client.name, ...(await client.state()) })));
  const before = await states();
  return async () => {
    for (const [index, { name, Status, StartedAt, ExitCode }] of (await states()).entries()) {
      const isRunning = Status === 'running';
      if (isRunning && StartedAt === before[index]?.StartedAt) continue;
      const data = { name, ...(!isRunning && { exitCode: ExitCode }) };
      write({ type: 'observation', t: nowMs(), name: 'client-ended', data });
    }
  };
}
