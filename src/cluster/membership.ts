import type { EtcdImage } from '../docker/engine.ts';
import { openAdmin } from '../etcd/admin.ts';
import type { MemberInfo } from '../etcd/admin-answers.ts';
import { DrillError, exitCode } from '../lib/errors.ts';
import type { JournalEventOf } from '../record/journal/events.ts';
import { type Wait, eventually, retryWithin } from '../lib/wait.ts';
import { namedPeer } from './started/build-member.ts';
import type { Member } from './member.ts';

/** A member that is `out` still has its containers, but is not part of the cluster. */
export type Standing = JournalEventOf<'membership'>['standing'];

/** The members of a cluster. Each change resolves when etcd has acknowledged it. */
export interface Membership {
  /** The members that count for the quorum, running or not. */
  voters(): Member[];
  /** Voters and learners. */
  present(): Member[];
  /** Calls `listener` after every change. */
  onMembership(listener: () => void): void;
  /** Adds a new member under a new name. */
  add(options?: AddOptions): Promise<Member>;
  /** Promotes a learner to a voter as soon as it has caught up. */
  promote(learner: Member): Promise<Promotion>;
  /** Removes a member from the cluster but keeps its containers; its etcd exits by itself. */
  expel(member: Member): Promise<void>;
  /** Adds an expelled member again, at its old address; its files must have been deleted. */
  readmit(member: Member, options?: { readonly learner?: boolean }): Promise<void>;
  /** Removes a member from the cluster, and its containers. */
  remove(member: Member): Promise<void>;
  /** Records that a recovery creates a new cluster with these voters, by default all members. Call it before they start. */
  renew(voters?: readonly Member[]): void;
}

export interface AddOptions {
  /** Add it as a learner (etcd 3.4 and later). */
  readonly learner?: boolean;
  readonly image?: EtcdImage;
  /** Whether to start its etcd; a voter counts for the quorum either way. */
  readonly start?: boolean;
}

export interface Promotion {
  /** Time until the learner had caught up. */
  readonly caughtUpMs: number;
}

export interface MembershipParts {
  /** The initial members; changed in place. */
  readonly members: Member[];
  /** Creates a member that joins `others`, in the format of `--initial-cluster`. */
  readonly make: (image: EtcdImage | undefined, others: readonly string[]) => Promise<Member>;
  readonly nowMs: () => number;
  readonly write: (event: JournalEventOf<'membership'>) => void;
  readonly signal: AbortSignal;
  /** How much longer than usual an election may take. A change needs a leader. */
  readonly extraMs?: number;
  /** For changes. In a run, `member.admin` records them, too, or leads back here. */
  readonly adminOf?: (member: Member) => Member['admin'];
}

/** etcd allows changes only after all members have been connected for 5 s. */
const changesWithinMs = 15_000;
const catchesUpWithinMs = 60_000;
const joinsWithinMs = 10_000;
const listWithinMs = 2000;

export function openMembership({
  members,
  make,
  nowMs,
  write,
  signal,
  extraMs = 0,
  adminOf = ({ client }) => openAdmin(client),
}: MembershipParts): Membership {
  const standings = new Map(members.map((member): [Member, Standing] => [member, 'voter']));
  const listeners: (() => void)[] = [];
  const having = (...wanted: Standing[]): Member[] =>
    members.filter((member) => wanted.includes(standings.get(member) ?? 'out'));
  const become = (member: Member, standing: Standing, t = nowMs()): void => {
    standings.set(member, standing);
    const { name, image } = member;
    write({ type: 'membership', t, member: name, standing, version: image.version });
    for (const listener of listeners) listener();
  };
  const changing = (subject: string, withinMs = changesWithinMs + extraMs): Wait => ({
    subject,
    withinMs,
    everyMs: 100,
    code: exitCode.violated,
    signal,
  });

  const newcomers = new Set<Member>();
  /** A new etcd exits if the members change before it has joined. It has a name in the list from then on. */
  const letJoin = async (): Promise<void> => {
    for (const member of [...newcomers].filter(({ state }) => state === 'running')) {
      newcomers.delete(member);
      const wait = changing(`${member.name} to join`, joinsWithinMs);
      const others = having('voter').filter((other) => other !== member);
      await askInTurn(wait, others, async (asked) => {
        if ((await listedBy(asked, member))?.name === '') throw new Error('it has no name');
      }).catch(() => undefined); // a fault may keep it from joining
    }
  };
  const join = async (member: Member, learner: boolean): Promise<void> => {
    await letJoin();
    const peers = having('voter', 'learner');
    const wait = changing(`the addition of ${member.name}`);
    let added: MemberInfo | undefined;
    await askInTurn(wait, having('voter'), async (asked) => {
      added =
        (await listedBy(asked, member)) ?? // added by an earlier attempt
        (await adminOf(asked).memberAdd({ peerUrls: [member.peerUrl], learner }));
    });
    newcomers.add(member);
    if (!members.includes(member)) members.push(member);
    become(member, learner ? 'learner' : 'voter');
    await letSpread(added?.id, member, peers);
  };
  const expel = async (member: Member): Promise<void> => {
    if (!members.includes(member))
      throw new DrillError(`${member.name} is not a member of this cluster.`);
    if (having('out').includes(member)) return;
    newcomers.delete(member);
    await letJoin();
    const others = having('voter').filter((other) => other !== member);
    await askInTurn(changing(`the removal of ${member.name}`), others, async (asked) => {
      const listed = await listedBy(asked, member);
      if (listed) await adminOf(asked).memberRemove(listed.id);
    });
    become(member, 'out');
  };

  return {
    voters: () => having('voter'),
    present: () => having('voter', 'learner'),
    onMembership: (listener) => void listeners.push(listener),
    async add({ learner = false, image, start = true } = {}) {
      const member = await make(image, having('voter', 'learner').map(namedPeer));
      await join(member, learner);
      if (start) await member.start();
      return member;
    },
    async promote(learner) {
      const { name } = learner;
      const startedMs = nowMs();
      const promotion = changing(`the promotion of ${name}`, catchesUpWithinMs);
      await askInTurn(promotion, having('voter'), async (asked) => {
        const listed = await listedBy(asked, learner);
        if (!listed)
          throw new DrillError(`Cannot promote ${name}: it is not in etcd's member list.`);
        if (listed.isLearner) await adminOf(asked).memberPromote(listed.id);
      });
      newcomers.delete(learner);
      become(learner, 'voter');
      return { caughtUpMs: nowMs() - startedMs };
    },
    expel,
    async readmit(member, { learner = false } = {}) {
      await join(member, learner);
      const initialCluster = having('voter', 'learner').map(namedPeer);
      await member.restart({ joining: { initialCluster, state: 'existing' } });
    },
    async remove(member) {
      await expel(member);
      members.splice(members.indexOf(member), 1);
      await member.discard();
    },
    renew(voters = members) {
      const t = nowMs();
      for (const member of having('learner', 'out'))
        if (voters.includes(member)) become(member, 'voter', t);
      for (const member of having('voter', 'learner'))
        if (!voters.includes(member)) become(member, 'out', t);
    },
  };
}

/** Tries the running members in turn until one succeeds. */
async function askInTurn(
  wait: Wait,
  members: readonly Member[],
  ask: (member: Member) => Promise<void>,
): Promise<void> {
  let turn = 0;
  await eventually(wait, async () => {
    const running = members.filter(({ state }) => state === 'running');
    const asked = running[turn++ % running.length];
    if (!asked)
      throw new DrillError(`${wait.subject} needs another running voter, but there is none.`);
    await ask(asked);
    return true;
  });
}

/** A new etcd exits if the peer that it asks has not applied its addition yet. */
async function letSpread(
  id: string | undefined,
  member: Member,
  peers: readonly Member[],
): Promise<void> {
  const spreadTo = (peer: Member): Promise<void> =>
    retryWithin(listWithinMs, async () => {
      // The quorum may need the new member.
      if ((await listedBy(peer, member, { linearizable: false }))?.id !== id)
        throw new Error('it is behind');
    }).catch(() => undefined); // a fault may keep it behind
  await Promise.all(peers.filter(({ state }) => state === 'running').map(spreadTo));
}

/** Compares addresses, because a member that has never started has no name. */
async function listedBy(
  asked: Member,
  member: Member,
  how = { linearizable: true },
): Promise<MemberInfo | undefined> {
  if (how.linearizable && /^3\.[0-4]\./.test(asked.image.version)) {
    // Its list may be stale, but not after a read.
    const read = await asked.client.perform(
      { kind: 'range', key: '?' },
      { deadlineMs: listWithinMs },
    );
    if (read.status !== 'ok') throw new Error(read.error.message);
  }
  const listed = await asked.admin.memberList(how, listWithinMs);
  return listed.find(({ peerUrls }) => peerUrls.includes(member.peerUrl));
}

/** The membership of a cluster that another run has started; it cannot be changed. */
export function readOnlyMembership(
  members: readonly Member[],
  isVoter: (member: Member) => boolean = () => true,
): Membership {
  const refuse = (): never => {
    throw new DrillError('Only the run that started the cluster can change its members.');
  };
  return {
    voters: () => members.filter(isVoter),
    present: () => [...members],
    onMembership: () => undefined,
    add: refuse,
    promote: refuse,
    expel: refuse,
    readmit: refuse,
    remove: refuse,
    renew: refuse,
  };
}
