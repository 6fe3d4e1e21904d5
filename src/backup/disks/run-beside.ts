import type { Readable } from 'node:stream';
import pTimeout from 'p-timeout';
import type { MemberDescription } from '../../cluster/external/describe/description.ts';
import { formatDuration } from '../../lib/duration.ts';
import { DrillError, explained } from '../../lib/errors.ts';
import { startBeside } from './start-beside.ts';

interface Reading<T> {
  readonly script: string;
  readonly withinMs: number;
  readonly consume: (output: Readable) => Promise<T>;
}

/** Runs a script that reads the files of a member, which may be stopped. Throws a `DrillError` if it fails. */
export async function runBeside<T>(
  member: MemberDescription,
  { script, withinMs, consume }: Reading<T>,
): Promise<T> {
  using started = await startBeside(member, script);
  const ended = explained(
    () => Promise.all([consume(started.output), started.failure]),
    (reason) => `Cannot read the files of ${member.name}: ${reason}.`,
  );
  const message = new DrillError(`${member.name} took more than ${formatDuration(withinMs)}.`);
  const [result, failure] = await pTimeout(ended, { milliseconds: withinMs, message });
  if (failure === undefined) return result;
  throw new DrillError(`Cannot read the files of ${member.name}: ${failure}`);
}
