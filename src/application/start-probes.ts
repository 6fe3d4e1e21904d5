import type { Client } from '../cluster/client.ts';
import { openHostShell } from '../cluster/external/ssh.ts';
import { formatDuration } from '../lib/duration.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { sleep } from '../lib/wait.ts';
import type { Application, Probe } from './application.ts';
import { askHere } from './ask-here.ts';
import { askHttp } from './ask-http.ts';
import { askInside, httpThrough } from './ask-inside.ts';
import type { ProbeTarget } from './place.ts';
import { type ProbeContext, type RunningProbe, startProbe } from './start-probe.ts';

export interface ProbesContext extends ProbeContext {
  /** The containers of the Compose file. */
  readonly containers: readonly Client[];
  /** For commands on this machine. */
  readonly variables: Readonly<Record<string, string>>;
}

export interface Probes extends AsyncDisposable {
  readonly all: readonly RunningProbe[];
  /** Waits until every probe succeeds, and begins their logs. Throws if that takes too long. */
  ready(signal: AbortSignal): Promise<void>;
}

export const lookEveryMs = 50;

/** Starts every probe of an application. */
export async function startProbes(
  { probes, readyWithinMs }: Application,
  context: ProbesContext,
): Promise<Probes> {
  await using starting = new AsyncDisposableStack();
  const all: RunningProbe[] = [];
  for (const probe of probes)
    all.push(starting.use(await startProbe(probe, placesOf(probe, context, starting), context)));
  const started = starting.move();
  return {
    all,
    async ready(signal) {
      const untilMs = context.nowMs() + readyWithinMs;
      const awaitAll = async (whyNot: (running: RunningProbe) => string | undefined) => {
        for (let late = all.find(whyNot); late; late = all.find(whyNot)) {
          if (context.nowMs() > untilMs)
            throw new DrillError(
              `The probe \`${late.probe.name}\` did not succeed within ${formatDuration(readyWithinMs)} (${whyNot(late)}), so no fault was injected. Correct the probe, or start the application.`,
              exitCode.inconclusive,
            );
          await sleep(lookEveryMs, signal);
          signal.throwIfAborted();
        }
      };
      await awaitAll((running) => running.whyNotReady());
      for (const running of all) running.beginLog();
      // The record itself must show a success before the first fault.
      await awaitAll((running) => (running.isUpSince(0) ? undefined : 'it failed again'));
    },
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}

function placesOf(
  { kind, requests, services, host, folder }: Probe,
  { containers, variables }: ProbesContext,
  shells: AsyncDisposableStack,
): ProbeTarget[] {
  const [request = ''] = requests;
  if (host !== undefined) {
    const { run } = shells.use(askInside(() => openHostShell(host)));
    return [{ name: host, request, ask: run, canOverlap: false }];
  }
  if (services.length > 0)
    return containers
      .filter(({ service }) => services.includes(service))
      .map((client) => {
        const open = () => client.openShell(kind === 'http' ? 'sidecar' : 'own');
        const { run } = shells.use(askInside(open));
        const ask = kind === 'http' ? httpThrough(run) : run;
        return { name: client.name, request, ask, canOverlap: false };
      });
  const ask = kind === 'http' ? askHttp : askHere(folder, variables);
  const noun = kind === 'http' ? 'URL' : 'command';
  return requests.map((each, index) => ({
    name: requests.length === 1 ? `the ${noun}` : `${noun} ${index + 1}`,
    request: each,
    ask,
    canOverlap: true,
  }));
}
