import pTimeout from 'p-timeout';
import { formatDuration } from '../lib/duration.ts';
import { cutText } from '../lib/format.ts';
import { patientTimers } from '../lib/wait.ts';
import type { ProbeTarget, Question } from './place.ts';

/** Of the output of an attempt that failed, in the journal and in reports. */
const mostCharacters = 200;

export interface Attempt {
  /** Absent if it succeeded. */
  readonly error?: string;
  readonly output: string;
}

/** Asks once. The time in which drill itself is stalled does not count toward the timeout. */
export async function attempt({ ask }: ProbeTarget, question: Question): Promise<Attempt> {
  const { request, timeoutMs } = question;
  const over = new AbortController();
  const signal = AbortSignal.any([question.signal, over.signal]);
  const reply = await pTimeout(ask({ ...question, signal }), {
    milliseconds: timeoutMs,
    message: false,
    customTimers: patientTimers,
  });
  over.abort();
  if (reply === undefined)
    return { error: `no answer in ${formatDuration(timeoutMs)}`, output: '' };
  const { failure, output } = reply;
  if (failure === undefined) return { output };
  const said = withoutRequest(output, request).trim().split('\n', 1)[0];
  return { error: cutText(said ? `${failure}: ${said}` : failure, mostCharacters), output };
}

/** Programs quote their arguments when they fail, and servers the query. */
const withoutRequest = (output: string, request: string): string =>
  output
    .slice(0, request.length + 10 * mostCharacters)
    .replaceAll(request, '…')
    .replaceAll(/\w+:\/\/\S+|\?\S+=\S+/g, '…');
