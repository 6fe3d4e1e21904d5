import { withElection } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';
import { exitCode } from '../lib/errors.ts';
import type { Stage } from '../run/stage.ts';
import { eventually } from '../lib/wait.ts';

/** Longer than an election and the writes that wait for it. */
const behindWithinMs = 15_000;

/**
 * Waits until other members have writes that an isolated member lacks. A fixed wait would not do: if it
 * was the leader, nothing is written until the next election. No such write in time ends the run as
 * inconclusive.
 */
export async function awaitLag({ cluster }: Pick<Stage, 'cluster'>, member: Member): Promise<void> {
  const wait = {
    subject: `a write that the isolated ${member.name} lacks`,
    withinMs: withElection(cluster, behindWithinMs),
    code: exitCode.inconclusive,
  };
  await eventually(wait, async () => {
    const [own, ...others] = await Promise.all(
      [member, ...cluster.except(member)].map((each) => each.admin.status()),
    );
    const mark = own?.revision ?? Infinity;
    return others.some(({ revision }) => revision > mark) ? true : undefined;
  });
}
