import { stripVTControlCharacters } from 'node:util';
import { z } from 'zod';
import type { Engine } from './engine.ts';

const eventSchema = z.object({
  status: z.string().optional(),
  stream: z.string().optional(),
  error: z.string().optional(),
  /** Replaces `error`, which is deprecated since API 1.48. */
  errorDetail: z.object({ message: z.string().optional() }).optional(),
  aux: z.object({ ID: z.string().optional() }).optional(),
});
export type ProgressEvent = z.infer<typeof eventSchema>;

/** Waits for a pull, import or build to finish; throws the engine's error message. */
export async function followProgress(
  engine: Engine,
  stream: NodeJS.ReadableStream,
): Promise<ProgressEvent[]> {
  const events = await new Promise<unknown[]>((resolve, reject) => {
    engine.docker.modem.followProgress(stream, (error, output) =>
      error === null ? resolve(output) : reject(error),
    );
  });
  const parsed = events.map((event) => eventSchema.parse(event));
  const failed = parsed.find(({ error, errorDetail }) => (errorDetail ?? error) !== undefined);
  if (failed) throw new Error(`${failed.errorDetail?.message ?? failed.error}${lastLines(parsed)}`);
  return parsed;
}

/** The error of a build names only the command and its exit code. The cause is in its output. */
function lastLines(events: readonly ProgressEvent[]): string {
  const output = stripVTControlCharacters(events.map(({ stream = '' }) => stream).join('')).trim();
  if (output === '') return '';
  return `. Last lines of its output:\n${output.split('\n').slice(-40).join('\n')}`;
}
