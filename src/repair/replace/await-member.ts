import { patientMs } from '../../etcd/admin.ts';
import type { EtcdTarget } from '../../etcd/client.ts';
import { askStatus, isAnswer } from '../../etcd/locate-member.ts';
import { quoted } from '../../lib/advice.ts';
import { exitCode, messageOf } from '../../lib/errors.ts';
import { amount } from '../../lib/format.ts';
import { eventually } from '../../lib/wait.ts';
import type { Verdict } from '../../record/verdict.ts';
import { type ClientPart, type Command, runCommand } from '../step.ts';
import { compareVoters } from './compare-voters.ts';
import { type Change, entryIn, withAdmin } from './change-members.ts';

/** Where a member may answer. A container gets its address only when it starts. */
export interface Whereabouts {
  locate(): Promise<EtcdTarget>;
  /** Its endpoint, as a word of a script. */
  readonly endpoint: string;
}

/** Waits until the member answers under its new id, which it does only once it has caught up. `check` ends the wait early. */
export const answering = (
  change: Change,
  { locate, endpoint }: Whereabouts,
  withinMs: number,
  check?: Command,
): ClientPart => ({
  async perform(signal) {
    const subject = `${change.name} to answer`;
    await eventually(
      { subject, withinMs, everyMs: 300, code: exitCode.couldNotRun, signal },
      async () => {
        if (check) await runCommand(check);
        const why = await whyNotAnswering(change, locate);
        if (why !== undefined) throw new Error(why);
        return true;
      },
    );
    return undefined;
  },
  // Only on demand, because not every check can be printed.
  get script() {
    return [
      'new=$(entry)',
      `for _ in $(seq ${withinMs / 5000}); do`,
      ...(check ? [check.shell.print(check)] : []),
      // A learner issues no token.
      `  said=$(at ${endpoint} endpoint status 2>&1 | grep -E "\${new%%,*}, |user name is empty|not supported for learner") && break`,
      '  sleep 1',
      'done',
      `[ -n "$said" ] || { echo ${quoted(`${change.name} does not answer.`)} >&2; exit 1; }`,
    ];
  },
});

/** Undefined if it answers as the member that the voters list at its peer URL. */
export async function whyNotAnswering(
  change: Change,
  locate: Whereabouts['locate'],
): Promise<string | undefined> {
  const { voters } = change;
  const target = await locate().catch(messageOf);
  if (typeof target === 'string') return target;
  // A learner needs a token from a voter.
  const credentials = target.credentials && {
    ...target.credentials,
    voters: voters.map((each) => each.target),
  };
  const asked = await askStatus({ ...target, ...(credentials && { credentials }) });
  if (!isAnswer(asked)) return messageOf(asked.error);
  const { memberId, clusterId, leader } = asked.status;
  const entry = entryIn(await withAdmin(voters[0].target, (admin) => admin.memberList()), change);
  if (memberId !== entry?.id || clusterId !== voters[0].status.clusterId)
    return `${target.address} answers as the member ${memberId} of the cluster ${clusterId}`;
  return leader === undefined ? 'it has no leader' : undefined;
}

/** Compares the member with another voter: the number of their keys at one revision, and then their content. */
export async function compareKeys(
  { name, voters: [other] }: Change,
  target: EtcdTarget,
  signal: AbortSignal,
): Promise<Verdict> {
  const wait = {
    subject: `${name} to serve`,
    withinMs: 60_000,
    code: exitCode.couldNotRun,
    signal,
  };
  const counts = await eventually(wait, async () => {
    const { revision } = await withAdmin(target, (admin) => admin.status());
    const keysOf = (at: EtcdTarget) => withAdmin(at, (admin) => admin.countKeys(revision));
    return { revision, keys: await keysOf(target), expected: await keysOf(other.target) };
  });
  const { revision, keys, expected } = counts;
  const judged = {
    assertion: 'same-keys',
    title: 'The new member has the data of the others',
    counts,
    measurements: [],
  };
  const failed = (summary: string): Verdict => {
    const message = `${summary}. Run \`drill diagnose\` to find the member with wrong data`;
    return { ...judged, status: 'violated', summary, violations: [{ message }] };
  };
  const found = `${amount(keys, 'key')} at revision ${revision}`;
  if (keys !== expected) return failed(`${name} has ${found}, but ${other.name} has ${expected}`);
  const status = await withAdmin(target, (admin) => admin.status(patientMs));
  const { result, summary } = await compareVoters([{ name, target, status }, other]);
  if (result === 'different') return failed(summary);
  return result === 'same'
    ? {
        ...judged,
        status: 'held',
        summary: `${name} has ${found}, with the same values as on ${other.name}`,
      }
    : { ...judged, status: 'inconclusive', summary: `${name} has ${found}, but ${summary}` };
}
