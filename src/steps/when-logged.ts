import type { Member } from '../cluster/member.ts';
import { nextLine } from '../cluster/next-line.ts';
import { allSettled } from '../lib/all-settled.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import type { Stage } from '../run/stage.ts';

/** A member may log the line after its cause has returned, if it is slower than the member that answered. */
const logsWithinMs = 10_000;
const pollMs = 50;

/**
 * Performs `cause`, and calls `act` as soon as the member logs a line that contains `text`, even if `cause` has not ended.
 * Waits for both. The run is inconclusive if the line has not come 10 s after the end of `cause`.
 */
export async function whenLogged<T>(
  { load, nowMs }: Pick<Stage, 'load' | 'nowMs'>,
  member: Member,
  text: string,
  { cause, act }: { readonly cause: () => Promise<unknown>; readonly act: () => Promise<T> },
): Promise<T> {
  if (member.hasNoLog)
    throw new DrillError(
      `drill cannot read the log of ${member.name}, so it cannot wait for "${text}". Name its container or host in the cluster file.`,
    );
  using line = nextLine([member], text);
  const causeAndWait = async (): Promise<void> => {
    await cause();
    const untilMs = nowMs() + logsWithinMs;
    while (!line.isLogged() && nowMs() < untilMs) await load.run(pollMs);
    if (!line.isLogged())
      throw new DrillError(
        `${member.name} did not log "${text}". Check in logs/${member.name}.log how etcd ${member.image.version} words that line.`,
        exitCode.inconclusive,
      );
  };
  const caused = causeAndWait();
  await Promise.race([line.logged, caused]);
  const [, result] = await allSettled([caused, act()]);
  return result;
}
