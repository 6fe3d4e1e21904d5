import type { IncomingMessage } from 'node:http';
import type Docker from 'dockerode';
import { formatDuration } from '../lib/duration.ts';
import { DrillError } from '../lib/errors.ts';
import { patientTimers } from '../lib/wait.ts';

/** How long the engine may take to answer. */
export const usualDeadlines = { readMs: 30_000, changeMs: 300_000, uploadMs: 3_600_000 };

type Deadlines = typeof usualDeadlines;
type Call = Parameters<Docker['modem']['dial']>[0];

/** Gives every call of a client a deadline. Following a program and waiting for its exit take as long as the program. */
export function withDeadlines(client: Docker, deadlines: Deadlines): Docker {
  const { modem } = client;
  const dial = modem.dial.bind(modem);
  modem.dial = (call, callback) => {
    const [path = ''] = call.path.split('?');
    if (path.endsWith('/wait')) return dial(call, callback);
    const withinMs = deadlineOf(call, deadlines);
    const silence = (): DrillError =>
      new DrillError(
        `Docker did not answer ${call.method} ${path} within ${formatDuration(withinMs)}. Its machine may be overloaded: try again, or restart Docker.`,
      );
    const late = new AbortController();
    const timer = patientTimers.setTimeout(() => late.abort(silence()), withinMs);
    const abortSignal = AbortSignal.any([late.signal, call.abortSignal ?? []].flat());
    // The client does not report a request that is aborted in the middle of its answer.
    late.signal.addEventListener('abort', () => callback?.(late.signal.reason as Error, null));
    dial({ ...call, abortSignal }, (error, answer) => {
      patientTimers.clearTimeout(timer);
      if (late.signal.aborted) return;
      if (!error && isDownload(call)) endIfStalled(answer as IncomingMessage, withinMs, silence);
      callback?.(error, answer);
    });
  };
  return client;
}

function deadlineOf({ method, file }: Call, { readMs, changeMs, uploadMs }: Deadlines): number {
  if (file !== undefined) return uploadMs;
  return method === 'GET' || method === 'HEAD' ? readMs : changeMs;
}

const isDownload = ({ method, isStream, options }: Call): boolean =>
  method === 'GET' && isStream === true && !options?.['follow'];

/** A download may take hours, so only a pause counts, and only while its reader waits. */
function endIfStalled(response: IncomingMessage, withinMs: number, silence: () => Error): void {
  const { socket } = response;
  let timer: NodeJS.Timeout | undefined;
  const expire = (): void => {
    if (response.readableLength > 0) restart();
    else response.destroy(silence());
  };
  const restart = (): void => {
    patientTimers.clearTimeout(timer);
    if (!response.complete) timer = patientTimers.setTimeout(expire, withinMs).unref();
  };
  socket.on('data', restart).on('resume', restart);
  response.once('close', () => {
    patientTimers.clearTimeout(timer);
    socket.off('data', restart).off('resume', restart);
  });
  restart();
}
