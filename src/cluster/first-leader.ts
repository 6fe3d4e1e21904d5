import { extraElectionMs, type Timeouts } from '../etcd/timeouts.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { eventually } from '../lib/wait.ts';
import type { Member } from './member.ts';
import type { Observer } from './observer.ts';

const usualMs = 30_000;

/** Waits until all members report the same leader. If a member exits or never answers, throws what `explain` says: by default, its log. */
export async function awaitFirstLeader(
  members: readonly Member[],
  observer: Observer,
  { signal, timeouts }: { readonly signal: AbortSignal; readonly timeouts: Timeouts },
  explain = didNotStart,
): Promise<void> {
  const withinMs = usualMs + extraElectionMs(timeouts);
  const wait = { subject: 'the first leader', withinMs, code: exitCode.couldNotRun, signal };
  try {
    await eventually(wait, () => {
      const ended = members.find((member) => member.state === 'exited');
      if (ended) throw explain(ended);
      const { leader } = observer.majority();
      const known = members.every((member) => observer.view(member.name).leader === leader);
      return leader !== null && known ? true : undefined;
    });
  } catch (error) {
    const silent = members.find(
      (member) => member.state === 'running' && !observer.view(member.name).reachable,
    );
    // While one member exits, the others may not have logged anything yet.
    const hasExited = members.some((member) => member.state === 'exited');
    throw silent && !hasExited && !signal.aborted ? explain(silent) : error;
  }
}

function didNotStart(member: Member): DrillError {
  const log = member.logExcerpt();
  if (member.state === 'running' && log.some((line) => /ready to serve client requests/.test(line)))
    return new DrillError(
      `${member.name} serves clients, but nothing answers at ${member.clientAddress}. If the Docker Engine runs on ` +
        'another host, name an address of that host with `--publish ADDRESS`.',
    );
  const excerpt = log.map((line) => `  ${line}`);
  return new DrillError(
    `${member.name} (etcd ${member.image.version}) did not start. Its log:\n` +
      (excerpt.length === 0 ? '  (empty)' : excerpt.join('\n')),
  );
}
