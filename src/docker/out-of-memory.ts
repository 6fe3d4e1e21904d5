import { text } from 'node:stream/consumers';
import { type Engine, engineNowMs } from './engine.ts';

/**
 * Whether Docker reports that a container has just run out of memory. Reads its events, because a restart policy resets
 * `OOMKilled` at once.
 */
export function ranOutOfMemory(engine: Engine, id: string): Promise<boolean> {
  const nowS = engineNowMs(engine) / 1000;
  return engine.docker
    .getEvents({
      since: nowS - 3,
      // The event may follow the exit.
      until: nowS + 0.5,
      filters: { container: [id], event: ['oom'] },
      abortSignal: AbortSignal.timeout(3000),
    })
    .then(text)
    .then(
      (events) => events !== '',
      () => false,
    );
}
