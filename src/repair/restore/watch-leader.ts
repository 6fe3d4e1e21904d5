import type { MemberStatus } from '../../etcd/admin-answers.ts';
import { openAdmin } from '../../etcd/admin.ts';
import { openClient } from '../../etcd/client.ts';
import { EtcdError } from '../../etcd/error.ts';
import { answersWithinMs } from '../../etcd/locate-member.ts';
import { quorum } from '../../facts/quorum.ts';
import { DrillError } from '../../lib/errors.ts';
import type { Site } from './survey.ts';

/** Notices an election while drill loads the disks of a cluster. */
export interface LeaderWatch {
  /** The name of the leader. Undefined if no member runs. */
  readonly leader: string | undefined;
  /** Aborts at an election, or if drill could no longer notice one. */
  readonly signal: AbortSignal;
  /** Asks the members at once. */
  check(): Promise<void>;
}

/** The status of each member that answers. */
export type AskMembers = () => Promise<
  readonly (Pick<MemberStatus, 'memberId' | 'leader' | 'raftTerm'> & { readonly name: string })[]
>;

const everyMs = 250;

/** Watches until `held` is disposed. Throws a `DrillError` if members run without a leader, or without one to spare. */
export async function watchLeader(
  sites: readonly Site[],
  held: AsyncDisposableStack,
  ask: AskMembers = asking(sites, held),
): Promise<LeaderWatch> {
  const ended = new AbortController();
  if (!sites.some(({ host }) => host.member.isRunning))
    return { leader: undefined, signal: ended.signal, check: async () => undefined };
  const before = await ask();
  const leader = before.find((each) => each.leader === each.memberId);
  if (leader === undefined) throw new DrillError(withoutLeader);
  const led = before.filter((each) => each.leader === leader.memberId).map(({ name }) => name);
  if (led.length < sites.length && led.length <= quorum(sites.length))
    throw new DrillError(
      `Only ${led.length} of ${sites.length} members have the leader, so the load on one disk could stop all writes. Repair the cluster first: \`drill diagnose\` says how.`,
    );
  const check = async (): Promise<void> => {
    const now = (await ask()).filter(({ name }) => led.includes(name));
    if (now.some((each) => each.leader !== leader.memberId || each.raftTerm > leader.raftTerm))
      ended.abort(new DrillError(atElection));
    if (now.length === 0) ended.abort(new DrillError(withoutAnswer));
  };
  let checking: Promise<void> | undefined;
  const timer = setInterval(() => {
    checking ??= check()
      .catch((error: unknown) => ended.abort(error))
      .finally(() => (checking = undefined));
  }, everyMs);
  held.defer(async () => {
    clearInterval(timer);
    await checking;
  });
  return { leader: leader.name, signal: ended.signal, check };
}

const withoutLeader =
  'No leader answers, so drill would not notice if its load harmed the cluster. Run `drill diagnose`, and try again once the cluster is healthy.';
const atElection =
  'An election began, so drill ended the staging. Its load on the disk may be the cause: check the disks with `drill diagnose`, and try again at a quiet time.';
const withoutAnswer =
  'No member answers any more, so drill ended the staging. Check the cluster with `drill diagnose`.';

/** The connections stay open, because logins are slow. */
function asking(sites: readonly Site[], held: AsyncDisposableStack): AskMembers {
  const members = sites.flatMap(({ name, place, status }) =>
    place && status ? { name, admin: openAdmin(held.use(openClient(place.target))) } : [],
  );
  return async () => {
    const answers = members.map(async ({ name, admin }) => {
      try {
        return [{ name, ...(await admin.status(answersWithinMs)) }];
      } catch (error) {
        if (error instanceof EtcdError) return []; // the others tell whether that costs the leader
        throw error;
      }
    });
    return (await Promise.all(answers)).flat();
  };
}
