import { withElection } from '../cluster/cluster.ts';
import type { Member } from '../cluster/member.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { whyWithheld } from '../run/record-direct-writes.ts';
import type { Stage } from '../run/stage.ts';
import { eventually } from '../lib/wait.ts';

const usualMs = 30_000;
const everyMs = 20;
/** Makes every value unique. */
let written = 0;

/** Waits until a member acknowledges a write. None within 30 s, or longer if elections take longer, is a violation. */
export async function firstWrite(
  { client, cluster }: Pick<Stage, 'client'> & Partial<Pick<Stage, 'cluster'>>,
  member: Member,
): Promise<void> {
  const withinMs = withElection(cluster, usualMs);
  const through = client(member);
  const wait = { subject: `a write through ${member.name}`, withinMs, everyMs };
  let isWithheld = false;
  await eventually({ ...wait, code: exitCode.violated }, async () => {
    const key = 'drill/first-write';
    const value = `${key}#${member.name}.${written++}`;
    const outcome = await through.perform({ kind: 'put', key, value });
    isWithheld = outcome.status === 'never-sent' && outcome.error.message === whyWithheld;
    return outcome.status === 'ok' ? true : undefined;
  }).catch((error: unknown) => {
    if (!isWithheld) throw error;
    throw new DrillError(
      `No write reached ${member.name}, because ${whyWithheld}. Call \`firstWrite\` after \`beginEpoch\`, not inside it.`,
    );
  });
}

/** Waits until every member is healthy and has caught up. Not within the same time is a violation. */
export async function fullHealth({ cluster }: Pick<Stage, 'cluster'>): Promise<void> {
  const withinMs = withElection(cluster, usualMs);
  const subject = 'every member to become healthy';
  await eventually({ subject, withinMs, code: exitCode.violated }, async () => {
    const members = cluster.present();
    const healths = await Promise.all(members.map((member) => member.health()));
    const ill = healths.findIndex(({ healthy }) => !healthy);
    if (ill < 0) return true;
    const member = members[ill];
    const reason = member?.state === 'exited' ? 'etcd exited' : healths[ill]?.reason;
    throw new Error(`${member?.name} is unhealthy: ${reason ?? 'no reason given'}`);
  });
  await cluster.converges({ within: withinMs });
}
