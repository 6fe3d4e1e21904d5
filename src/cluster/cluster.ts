import { extraElectionMs, type Timeouts } from '../etcd/timeouts.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import { type Duration, durationMs } from '../lib/duration.ts';
import type { CertificateAuthority } from './certificate-authority.ts';
import type { Fault } from './fault.ts';
import { convergence } from './convergence.ts';
import { type ActiveFault, type FaultContext, injectFault } from './inject-fault.ts';
import type { PrepareRevival } from './revive.ts';
import { type Wait, eventually } from '../lib/wait.ts';
import type { Member } from './member.ts';
import type { Membership } from './membership.ts';
import type { MajorityView, Observer } from './observer.ts';

export interface Cluster extends Membership {
  /** All members with a container, oldest first. */
  readonly members: readonly Member[];
  /** Its certificate authority, if it has TLS and drill started it. */
  readonly authority?: CertificateAuthority;
  /** Whether drill started it with authentication, so that a load may add users. */
  readonly hasUsers: boolean;
  /** Whether it is external. Then drill touches only its own keys, and does not compact. */
  readonly isShared: boolean;
  /** Only on an external cluster: whether every member has what this fault needs. */
  readonly supports?: (fault: Pick<Fault, 'name' | 'external'>) => boolean;
  /** How much longer an election may take than with etcd's default timeouts. */
  readonly extraElectionMs?: number;
  /** Starts clusters from copies of its disks, if these are `cloneable`. */
  readonly revival?: PrepareRevival;
  /** The leader and term that a majority of the members reports. */
  readonly view: () => MajorityView;
  /** The member of this name, such as `m1`; throws if there is none. */
  member(name: string): Member;
  /** The leader that a majority reports; waits up to 5 s for one, or longer if elections take longer. */
  leader(): Promise<Member>;
  /** All other members. */
  except(...members: readonly Member[]): Member[];
  /**
   * Injects a fault and verifies it. Disposing the result reverts the fault, which a drill must do unless it
   * leaves the fault active `untilEnd`.
   */
  inject(fault: Fault, options?: { readonly untilEnd?: boolean }): Promise<ActiveFault>;
  /** Waits for a leader other than `other`; fails the drill if there is none in time. */
  elects(options: { within: string | number; other?: Member }): Promise<Member>;
  /** Waits until all members report the same leader and have caught up; fails the drill if they do not in time. */
  converges(options: { within: string | number }): Promise<void>;
}

export interface ClusterParts {
  readonly members: readonly Member[];
  readonly authority?: CertificateAuthority | undefined;
  readonly hasUsers: boolean;
  readonly isShared?: boolean;
  readonly timeouts?: Timeouts;
  readonly revival?: PrepareRevival | undefined;
  readonly membership: Membership;
  readonly observer: Observer;
  readonly faults: FaultContext;
  readonly signal: AbortSignal;
}

const leaderWithinMs = 5000;

/** The limit of a wait that may include an election. `usualMs` suits etcd's default timeouts. */
export const withElection = (
  cluster: Pick<Cluster, 'extraElectionMs'> | undefined,
  usualMs: number,
): number => usualMs + (cluster?.extraElectionMs ?? 0);

export function clusterOf({
  members,
  authority,
  hasUsers,
  isShared = false,
  timeouts,
  revival,
  membership,
  observer,
  faults,
  signal,
}: ClusterParts): Cluster {
  const extraMs = timeouts ? extraElectionMs(timeouts) : 0;
  const find = (name: string): Member => {
    const found = members.find((member) => member.name === name);
    if (found) return found;
    const names = members.map((member) => member.name).join(', ');
    throw new DrillError(`There is no member \`${name}\`, only ${names}.`);
  };
  const waitFor = (subject: string, within: Duration): Wait => ({
    subject,
    withinMs: durationMs(within),
    code: exitCode.violated,
    signal,
  });
  return {
    members,
    ...(authority && { authority }),
    hasUsers,
    isShared,
    extraElectionMs: extraMs,
    ...(revival && { revival }),
    view: () => observer.majority(),
    member: find,
    except: (...others) => members.filter((member) => !others.includes(member)),
    inject: (fault) => {
      signal.throwIfAborted();
      return injectFault(fault, faults);
    },
    leader: () =>
      eventually(waitFor('a leader', leaderWithinMs + extraMs), () => leaderOf(observer, members)),
    elects: ({ within, other }) =>
      eventually(waitFor(other ? `a leader other than ${other.name}` : 'a leader', within), () => {
        const leader = leaderOf(observer, members);
        return leader && leader !== other ? leader : undefined;
      }),
    async converges({ within }) {
      await eventually(
        waitFor('all members to agree on the leader and the applied index', within),
        convergence(() => Promise.all(membership.present().map((member) => member.admin.status()))),
      );
    },
    ...membership,
    renew(voters) {
      observer.forget();
      for (const { client } of members) client.authorization?.forget();
      membership.renew(voters);
    },
  };
}

/** Undefined if there is no leader, or if it has just been removed. */
function leaderOf(observer: Observer, members: readonly Member[]): Member | undefined {
  const { leader } = observer.majority();
  return members.find(({ name }) => name === leader);
}
