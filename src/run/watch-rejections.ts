import type { Logger } from 'pino';
import type { TimelineEnd } from './outcome.ts';
import { fromScenario, ScenarioError } from './scenario-error.ts';
import { missingAwait } from './scenario-place.ts';

interface Rejections extends Disposable {
  /** The end of the run if something was rejected that nothing waited for. */
  first(): TimelineEnd | undefined;
}

/**
 * Ends the run if a promise is rejected that nothing waits for. Usually the scenario lacks an `await`. An error
 * in a timer or an event handler ends it, too. Otherwise Node.js would exit before anything is reverted.
 */
export function watchRejections(
  source: string,
  log: Logger,
  endRun: (error: unknown) => void,
): Rejections {
  let first: TimelineEnd | undefined;
  const onRejection = (reason: unknown): void => {
    log.error({ err: reason }, 'nothing waited for this error');
    const thrown = fromScenario(source, reason);
    const place = thrown instanceof ScenarioError ? undefined : missingAwait(source);
    const error =
      place === undefined
        ? thrown
        : new ScenarioError(
            `${place}: the scenario did not wait for this: put \`await\` in front of it.`,
          );
    first ??= { kind: 'failed', error };
    endRun(error);
  };
  const events = ['unhandledRejection', 'uncaughtException'];
  for (const event of events) process.on(event, onRejection);
  return {
    first: () => first,
    [Symbol.dispose]() {
      for (const event of events) process.off(event, onRejection);
    },
  };
}
