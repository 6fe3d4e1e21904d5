import type { ActiveFault } from '../cluster/inject-fault.ts';
import type { Fault } from '../cluster/fault.ts';
import type { Member } from '../cluster/member.ts';
import { faultNamed } from '../faults/registry.ts';
import { DrillError, exitCode, messageOf } from '../lib/errors.ts';
import { durationMs } from '../lib/duration.ts';
import { type ParameterTable, type ParameterValues, readParameters } from '../lib/parameters.ts';
import type { Action, Sequence } from '../record/sequence.ts';
import type { Stage } from '../run/stage.ts';
import { membersDiffer } from './members-differ.ts';
import { type Begun, happened, recovered } from './moments.ts';
import { type Operation, operations } from './operations.ts';
import { isOperation } from './repertoire.ts';

/**
 * Performs a sequence: the one that `chaos` draws, and those in the scenario files of `drill shrink`. An action that is
 * not possible at its moment is skipped. The run is inconclusive if that applies to more than half of them. It ends as
 * soon as the data of members differs, because later actions could hide that.
 */
export async function performSequence(
  stage: Stage,
  actions: Sequence,
  { times = 1 }: { readonly times?: number } = {},
): Promise<void> {
  actions.forEach(requireRole);
  const sequence = Array.from({ length: times }, () => actions.map((each) => ({ ...each }))).flat();
  stage.observe('sequence', { actions: sequence });
  const begun: Begun[] = [];
  const effective = new Set<Action>();
  let reached = 0;
  for (const action of sequence) {
    await happened(stage, action.at, begun);
    if (action.at === 'recovery' && begun.length > 0 && (await membersDiffer(stage))) {
      stage.trigger(false, 'The sequence ended early, because the data of members differed');
      break;
    }
    reached += 1;
    const member = await memberFor(stage, action, begun);
    if (member === undefined) {
      // `shrink` counts these steps to know how far the run got.
      const title = `Choose a member for ${action.do}`;
      await stage.step({ id: 'action', title }, async () =>
        stage.observe('skipped', { action: title, reason: 'no member is available' }),
      );
      continue;
    }
    const { term } = stage.cluster.view();
    const started = Promise.withResolvers<void>();
    const work = act(stage, action, member, (hadEffect) => {
      if (hadEffect) effective.add(action);
      else effective.delete(action);
      started.resolve();
    });
    const one: Begun = { member, term, isOver: false, over: Promise.allSettled([work]) };
    void one.over.then(() => (one.isOver = true));
    begun.push(one);
    await Promise.race([started.promise, one.over]);
  }
  await recovered(stage, begun);
  const share = `${effective.size} of ${reached} faults and operations took effect`;
  stage.trigger(effective.size * 2 > reached, share);
}

/** Anything else, such as the name of a member, would be taken for a follower. */
function requireRole({ do: name, on = 'leader' }: Action): void {
  if (/^(leader|follower( \d+)?|same)$/.test(on)) return;
  throw new DrillError(
    `The action \`${name}\` has \`on: '${on}'\`. Use \`leader\`, \`follower 1\`, \`follower 2\` or \`same\`.`,
  );
}

/** Undefined if there is no such member at the moment. */
async function memberFor(
  { cluster }: Stage,
  { on = 'leader' }: Action,
  begun: readonly Begun[],
): Promise<Member | undefined> {
  const voters = cluster.voters();
  if (on === 'same') return voters.find((member) => member === begun.at(-1)?.member);
  const used = begun.filter(({ isOver }) => !isOver).map(({ member }) => member);
  const free = voters.filter((member) => !used.includes(member) && member.state === 'running');
  const leader = free.find(({ name }) => name === cluster.view().leader);
  if (on === 'leader') return leader ?? free[0];
  const followers = free.filter((member) => member !== leader);
  return followers[Number(on.replace('follower ', '')) - 1] ?? followers.at(-1) ?? leader;
}

type OnEffect = (hadEffect: boolean) => void;

/** Calls `onEffect` once the action has taken effect. Rejects only if a fault could not be reverted. */
const act = (stage: Stage, action: Action, member: Member, onEffect: OnEffect): Promise<void> =>
  isOperation(action.do)
    ? operate(stage, operations[action.do], { action, member, onEffect })
    : hold(stage, faultOn(stage, action, member), { action, onEffect });

const settingsOf = ({ with: settings = {} }: Action): string[] =>
  Object.entries(settings).map(([name, value]) => `${name}=${value}`);

function faultOn({ cluster }: Stage, action: Action, member: Member): Fault {
  const kind = faultNamed(action.do);
  const others = cluster.except(member);
  // A link to a member without a process cannot be verified.
  const answering = others.filter(({ state }) => state === 'running' || state === 'paused');
  const towards = answering.length > 0 ? answering : others;
  const parameters = readParameters(kind.name, kind.parameters, settingsOf(action));
  return kind.build({ targets: [member], towards }, parameters as ParameterValues<ParameterTable>);
}

async function hold(
  { cluster, load, step, observe }: Stage,
  fault: Fault,
  { action, onEffect }: { readonly action: Action; readonly onEffect: OnEffect },
): Promise<void> {
  await step({ id: 'action', title: fault.title }, async () => {
    let active: ActiveFault;
    try {
      active = await cluster.inject(fault);
    } catch (error) {
      if (error instanceof DrillError && error.code === exitCode.notRemoved) throw error;
      return observe('skipped', { action: fault.title, reason: messageOf(error) });
    }
    await using _ = active;
    onEffect(true);
    await load.run(action.for ?? 0);
  });
}

/** An operation may fail while faults are active. What it leaves behind is judged at the end of the run. */
async function operate(
  stage: Stage,
  { title, effect, parameters: table = {}, prepares, perform }: Operation,
  {
    action,
    member,
    onEffect,
  }: { readonly action: Action; readonly member: Member; readonly onEffect: OnEffect },
): Promise<void> {
  const { step, observe, nowMs, load } = stage;
  const parameters = readParameters(action.do, table, settingsOf(action));
  let untilMs: number | undefined;
  const begins = (): number => {
    untilMs ??= nowMs() + durationMs(action.for ?? 0);
    onEffect(true);
    return action.for === undefined ? Infinity : untilMs;
  };
  await step({ id: 'action', title: title(member), effect }, async () => {
    let hadEffect = false;
    let reason: string | void;
    try {
      do {
        if (!prepares) begins();
        const why = await perform(stage, member, parameters, begins);
        hadEffect ||= why === undefined;
        reason = hadEffect ? undefined : why;
        await load.run(betweenMs);
      } while (nowMs() < (untilMs ?? 0));
    } catch (error) {
      reason = messageOf(error);
    }
    if (!hadEffect) onEffect(false);
    if (reason !== undefined)
      observe(hadEffect ? 'cut-short' : 'skipped', { action: title(member), reason });
  });
}

const betweenMs = 20;
