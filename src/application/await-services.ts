import type { Client } from '../cluster/client.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { eventually } from '../lib/wait.ts';

interface Limits {
  readonly withinMs: number;
  readonly signal: AbortSignal;
  /** Where the output of the services will be. */
  readonly log: string;
}

/** Waits until every container passes its `healthcheck`, or has done its job and exited with 0. Returns those that run. */
export async function awaitServices(
  clients: readonly Client[],
  { withinMs, signal, log }: Limits,
): Promise<Client[]> {
  const wait = { withinMs, everyMs: 250, code: exitCode.couldNotRun, signal };
  return eventually({ ...wait, subject: 'the application (`readyWithin`)' }, async () => {
    const states = await Promise.all(
      clients.map(async (client) => {
        const { name } = client;
        const { Status, ExitCode, Health } = await client.state();
        if (Status === 'exited' && ExitCode !== 0)
          throw new DrillError(`The service ${name} exited with ${ExitCode}. See ${log}.`);
        return { name, state: Status === 'running' ? (Health?.Status ?? 'healthy') : Status };
      }),
    );
    const late = states.find(({ state }) => state !== 'healthy' && state !== 'exited');
    if (late) throw new Error(`${late.name} is ${late.state}. See ${log}.`);
    return clients.filter((_, index) => states[index]?.state === 'healthy');
  });
}
