import { durationMs } from '../lib/duration.ts';
import type { Random } from '../lib/random.ts';
import { type Action, logMoment, type Sequence } from '../record/sequence.ts';
import { isOperation, repertoire } from './repertoire.ts';

export interface Draw {
  readonly random: Random;
  /** Actions to choose from. */
  readonly possible: readonly string[];
  /** Size of the cluster. */
  readonly members: number;
  /** How long the sequence takes, about. */
  readonly lastsMs: number;
  /** How many actions may happen at the same time. */
  readonly together: number;
  /** The combinations of earlier runs (`combinationsOf`); undefined to leave everything to chance. */
  readonly known: readonly string[] | undefined;
}

/** How many random groups are drawn; the one with the rarest combinations is taken. */
const candidates = 200;
/** Actions that take the process or the database from an operation in the middle. Few operations are written for that. */
const interrupting: ReadonlySet<string> = new Set(['kill', 'pause', 'defragment']);
const interruptionWeight = 8;
/** The cluster takes about as long to recover. */
const recoveryMs = 4000;

/**
 * Draws groups of actions that overlap or follow closely. Each group begins when the cluster has recovered from the
 * last one. Groups with combinations that few runs had are preferred.
 */
export function drawSequence(draw: Draw): Sequence {
  const counts = new Map<string, number>();
  const count = (combination: string): void =>
    void counts.set(combination, 1 + (counts.get(combination) ?? 0));
  for (const combination of draw.known ?? []) count(combination);
  const tries = draw.known === undefined ? 1 : candidates;
  /** Rare combinations count more, and interruptions many times. */
  const worth = (group: Sequence): number =>
    transitionsOf(group).reduce((sum, { name, interrupts }) => {
      const weight = interrupts ? interruptionWeight : 1;
      return sum + weight / (1 + (counts.get(name) ?? 0));
    }, 0);
  const actions: Action[] = [];
  for (let ms = 0; ms < draw.lastsMs;) {
    const added = actions.filter(({ do: name }) => name === 'add-member').length;
    const removed = actions.filter(({ do: name }) => name === 'remove-member').length;
    const barred = added > removed ? 'add-member' : 'remove-member';
    const possible = draw.possible.filter((name) => name !== barred);
    if (possible.length === 0) break;
    const groups = Array.from({ length: tries }, () => drawGroup({ ...draw, possible }));
    const worths = groups.map(worth);
    const best = groups[worths.indexOf(Math.max(...worths))] ?? [];
    for (const combination of combinationsOf(best)) count(combination);
    actions.push(...best);
    ms += expectedMs(best);
  }
  return actions;
}

/** How long a group takes, about. */
const expectedMs = (group: Sequence): number =>
  recoveryMs + Math.max(...group.map((each) => durationMs(each.for ?? 0)));

/** How often a sequence fits into a run of this length. What changes the cluster for good happens once. */
export function timesWithin(ms: number, sequence: Sequence): number {
  const isLasting = ({ do: name }: Action): boolean => {
    const { alone, needs } = repertoire[name] ?? {};
    return alone === 'membership' || needs === 'newer-version';
  };
  if (sequence.some(isLasting)) return 1;
  const groups = sequence.filter(({ at }, index) => index === 0 || at === 'recovery').length;
  return Math.max(1, Math.floor(ms / groups / expectedMs(sequence)));
}

/** Which action follows on which within a group, and whether on the same member. */
export const combinationsOf = (sequence: Sequence): string[] =>
  transitionsOf(sequence).map(({ name }) => name);

const transitionsOf = (sequence: Sequence) =>
  sequence.flatMap((action, index) => {
    const before = sequence[index - 1];
    if (before === undefined || action.at === 'recovery') return [];
    const isSame = action.on === 'same';
    const name = `${variantOf(before)}, ${variantOf(action)}${isSame ? ' on the same member' : ''}`;
    return { name, interrupts: isSame && endsEarly(action, before) };
  });

const variantOf = ({ do: name, with: settings = {} }: Action): string =>
  [name, ...Object.values(settings)].join(' ');

/** Whether an action interrupts the operation before it on the same member. One without a duration takes a moment. */
function endsEarly(
  { at, do: name }: Action,
  { do: operation, for: lasts = '500ms' }: Action,
): boolean {
  if (!isOperation(operation) || name === operation || !interrupting.has(name)) return false;
  if (at.startsWith(logMoment)) return true;
  return /^\d/.test(at) && durationMs(at) < durationMs(lasts);
}

function drawGroup(draw: Draw): Sequence {
  const { random, together } = draw;
  // Ordinary drills do one thing at a time.
  const size = together === 1 ? 1 : 2 + random.integer(together - 1);
  const group: Action[] = [];
  for (let tries = 0; group.length < size && tries < 10 * size; tries += 1) {
    const next = drawAction(draw, group.at(-1));
    if (fits(next, group, draw)) group.push(next);
  }
  return group;
}

const pick = <T>(random: Random, first: T, ...others: readonly T[]): T =>
  [first, ...others][random.integer(others.length + 1)] ?? first;

function drawAction(
  { random, possible, members, known }: Draw,
  before: Action | undefined,
): Action {
  const name = pick(random, ...(possible as [string]));
  const { settings = [], on, isMomentary } = repertoire[name] ?? {};
  const chosen = pick(random, undefined, ...settings);
  const follower = `follower ${1 + random.integer(Math.max(1, members - 1))}`;
  const anyone = [...(on === 'follower' ? [] : ['leader']), ...(before ? ['same', 'same'] : [])];
  const drawStart = (after: Action) => (known ? drawMoment(random, after) : anyTime(random));
  return {
    at: before === undefined ? 'recovery' : drawStart(before),
    do: name,
    ...(on !== 'none' && { on: pick(random, follower, ...anyone) }),
    ...(!isMomentary && { for: pick(random, '500ms', '1s', '2s', '4s', '8s') }),
    ...(chosen && { with: chosen }),
  };
}

/** Half of the actions follow on something that has just happened, because that is where bugs are. */
function drawMoment(random: Random, before: Action): Action['at'] {
  const tookLeader = before.on === 'leader' && repertoire[before.do]?.takesMember;
  const logs = repertoire[before.do]?.logs;
  const event = tookLeader ? 'election' : 'snapshot';
  const news = pick(random, 'revert', logs ? `${logMoment}${pick(random, ...logs)}` : event);
  return pick(random, news, pick(random, '0ms', '100ms', '1s'));
}

const anyTime = (random: Random): string => `${random.integer(4000)}ms`;

/** One action of ten may take the quorum away. */
const riskIn = 10;

/** Whether an action can take effect while those before it are active. */
function fits(next: Action, group: Sequence, { members, random }: Draw): boolean {
  const use = repertoire[next.do];
  const before = group.at(-1);
  if (use === undefined || before === undefined) return use !== undefined;
  if (clashesWithMembership(next, before, group)) return false;
  // The action before it is over then; those before that may still be active.
  const active = next.at === 'revert' ? group.slice(0, -1) : group;
  const uses = active.map((each) => repertoire[each.do]);
  if (use.alone && uses.some((each) => each?.alone === use.alone)) return false;
  const own = next.on === 'same' ? lastMembersActions(group) : [];
  if (use.stopsProcess && own.some(({ do: name }) => repertoire[name]?.needsProcess)) return false;
  const down = own.filter((each) => active.includes(each) && repertoire[each.do]?.stopsProcess);
  const isBack = next.at === 'snapshot' && down.length === 1 && down[0] === before;
  if (down.length > 0 && !isBack)
    // A frozen member does what it was asked as soon as it is resumed.
    return down.every(({ do: name }) => name === 'pause') && isAnsweredLate(next.do);
  if (!use.takesMember || next.on === 'same') return true;
  const away = uses.filter((each) => each?.takesMember).length;
  return away + 1 <= Math.floor((members - 1) / 2) || random.integer(riskIn) === 0;
}

/** etcd changes its members only while all are connected, and drill removes only those that it has added. */
function clashesWithMembership(next: Action, before: Action, group: Sequence): boolean {
  if (next.on === 'same' && changesMembers(before.do)) return true;
  return changesMembers(next.do) && group.some(({ do: name }) => disturbsMembership(name));
}

const changesMembers = (name: string): boolean => repertoire[name]?.alone === 'membership';

/** The last action, and those before it on the same member. */
const lastMembersActions = (group: Sequence): Sequence =>
  group.slice(group.findLastIndex(({ on }) => on !== 'same'));

const isAnsweredLate = (name: string): boolean => ['defragment', 'snapshot'].includes(name);

const disturbsMembership = (name: string): boolean =>
  changesMembers(name) || repertoire[name]?.takesMember === true;
