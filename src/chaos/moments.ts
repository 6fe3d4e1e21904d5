import { withElection } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';
import { readCounter } from '../cluster/metrics.ts';
import { nextLine } from '../cluster/next-line.ts';
import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import { type Action, logMoment } from '../record/sequence.ts';
import type { Stage } from '../run/stage.ts';
import { withRole } from '../run/step.ts';

/** An action that has begun. */
export interface Begun {
  readonly member: Member;
  /** The cluster's term before it. */
  readonly term: number;
  isOver: boolean;
  /** Resolves when it is over, also if it failed. */
  readonly over: Promise<readonly PromiseSettledResult<void>[]>;
}

const convergesWithinMs = 60_000;
const pollMs = 10;
/** How long the cluster may take to react after an action is over. */
const reactsWithinMs = 2000;

/** Waits until the next action may begin. What does not happen is not waited for for ever. */
export async function happened(
  stage: Stage,
  at: Action['at'],
  begun: readonly Begun[],
): Promise<void> {
  const { cluster, load } = stage;
  const last = begun.at(-1);
  if (at.startsWith(logMoment)) {
    using line = nextLine(cluster.members, at.slice(logMoment.length));
    return await Promise.race([line.logged, until(stage, last, async () => line.isLogged())]);
  }
  switch (at) {
    case 'recovery':
      return recovered(stage, begun);
    case 'revert':
      return void (await last?.over);
    case 'election':
      return until(stage, last, async () => {
        const { leader, term } = cluster.view();
        return leader !== null && term > (last?.term ?? 0);
      });
    case 'snapshot': {
      const before = await snapshotsReceived(cluster.members);
      return until(stage, last, async () => {
        const now = await snapshotsReceived(cluster.members);
        return now.some((count, index) => count > (before[index] ?? 0));
      });
    }
    default:
      return load.run(at);
  }
}

/** Waits until all actions are over and all members agree. Throws if a fault could not be reverted. */
export async function recovered(
  { cluster, step }: Pick<Stage, 'cluster' | 'step'>,
  begun: readonly Begun[],
): Promise<void> {
  if (begun.length === 0) return;
  const ends = await Promise.all(begun.map(({ over }) => over));
  const failed = ends.flat().find((end) => end.status === 'rejected');
  if (failed) throw failed.reason;
  await step({ id: 'recover', ...withRole('wait', 'Recover') }, () =>
    cluster
      .converges({ within: withElection(cluster, convergesWithinMs) })
      .catch((error: unknown) => {
        // Whether it never recovers is judged by the state at the end.
        throw new DrillError(messageOf(error), exitCode.inconclusive, error);
      }),
  );
}

async function until(
  { load, nowMs }: Stage,
  last: Begun | undefined,
  seen: () => Promise<boolean>,
): Promise<void> {
  let overMs: number | undefined;
  while (!(await seen())) {
    if (last === undefined || last.isOver) overMs ??= nowMs();
    if (overMs !== undefined && nowMs() > overMs + reactsWithinMs) return;
    await load.run(pollMs);
  }
}

const answersWithinMs = 200;

/** Per member; 0 for those that do not answer. */
const snapshotsReceived = (members: readonly Member[]): Promise<number[]> =>
  Promise.all(
    members.map(async ({ client }) => {
      const name = 'etcd_network_snapshot_receive_success';
      return (await readCounter(client.target, name, answersWithinMs)) ?? 0;
    }),
  );
