import type { EtcdTarget } from '../../../etcd/client.ts';
import { EtcdError } from '../../../etcd/error.ts';
import { DrillError, ifForUser } from '../../../lib/errors.ts';
import { sleep } from '../../../lib/wait.ts';
import type { GapReason } from '../files/header.ts';
import type { ChainWriter } from './chain-writer.ts';
import type { FollowEvent } from './follow-event.ts';
import { followMember, OtherCluster } from './follow-member.ts';
import { Interruption } from './interruption.ts';
import type { Members } from './members.ts';

export interface Following {
  readonly chain: ChainWriter;
  readonly members: Members;
  /** What the last member has shown. `followAny` keeps it up to date. */
  readonly seen: { address?: string; storageVersion?: string };
  /** Gives up after a few rounds in which no member could be followed. */
  readonly isOnce: boolean;
  readonly tell: (event: FollowEvent) => void;
  readonly signal: AbortSignal;
}

const usualDeadlineMs = 2000;
const longestDeadlineMs = 120_000;
const roundsOnce = 5;
const longestPauseMs = 2000;

/**
 * Follows one member after the other, until `signal` aborts. Returns why the chain ends if no member can continue it, and
 * at least one has said so: a single member may have lost data.
 */
export async function followAny(following: Following): Promise<GapReason | undefined> {
  const { chain, members, isOnce, tell, signal } = following;
  const failures = new Map<string, Interruption>();
  // Each round without progress doubles the deadline, for slow links and long backlogs.
  let [rounds, failedAt] = [0, progressOf(chain)];
  const deadlineMs = (): number =>
    progressOf(chain) === failedAt
      ? Math.min(usualDeadlineMs * 2 ** rounds, longestDeadlineMs)
      : usualDeadlineMs;
  for (let turn = 0; !signal.aborted; turn += 1) {
    const all = members.all();
    const target = all[turn % all.length];
    if (target === undefined) throw new Error('a list of endpoints was empty');
    const failure = await visit(target, deadlineMs, following);
    if (failure === undefined) break;
    if (progressOf(chain) !== failedAt) {
      [rounds, failedAt] = [0, progressOf(chain)];
      failures.clear();
    }
    tell({ event: 'interrupted', member: target.member, why: failure.message });
    failures.set(target.member, failure);
    if (!members.all().every(({ member }) => failures.has(member))) continue;
    const gap = failures.values().find((each) => each.gap)?.gap;
    if (gap) return gap;
    if ((rounds += 1) === roundsOnce && isOnce) throw noMember(failures);
    failures.clear();
    await sleep(Math.min(100 * 2 ** rounds, longestPauseMs), signal);
    await members
      .readAgain()
      .catch((error: unknown) => tell({ event: 'warning', message: ifForUser(error).message }));
  }
  return undefined;
}

const progressOf = ({ received, saved }: ChainWriter): string =>
  `${received.revision} ${saved.currentMs}`;

/** Undefined once `signal` has aborted. */
async function visit(
  target: EtcdTarget,
  deadlineMs: () => number,
  { chain, members, seen, isOnce, tell, signal }: Following,
): Promise<Interruption | undefined> {
  const ended = new AbortController();
  const onConfirmed = (): void => {
    seen.address = target.address;
    tell({ event: 'following', member: target.member, revision: chain.received.revision });
    if (!isOnce) members.discover(target).catch((error: unknown) => ended.abort(error));
  };
  const either = AbortSignal.any([signal, ended.signal]);
  try {
    await followMember({
      client: members.clientOf(target),
      chain,
      deadlineMs,
      signal: either,
      onConfirmed,
      onSettings: ({ storageVersion }) => void (seen.storageVersion = storageVersion),
    });
    ended.signal.throwIfAborted();
    return undefined;
  } catch (error) {
    if (!(error instanceof Interruption || error instanceof EtcdError)) throw error;
    // The interruption must not count what arrived before it as the progress of the next member.
    await chain.flush();
    if (signal.aborted) return undefined;
    if (error instanceof EtcdError) return new Interruption(error.details);
    if (!(error instanceof OtherCluster) || members.isNamed(target)) return error;
    // Another cluster has taken over the address of a former member.
    members.forget(target);
    return new Interruption(error.message);
  }
}

function noMember(failures: ReadonlyMap<string, Interruption>): DrillError {
  const lines = Array.from(failures, ([member, { message }]) => `  ${member}: ${message}`);
  return new DrillError(
    ['No member sent its changes:', ...lines, 'Check the cluster with `drill diagnose`.'].join(
      '\n',
    ),
  );
}
