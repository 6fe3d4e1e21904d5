import type { Need } from '../cluster/external/limits.ts';
import type {
  Damage,
  Fault,
  HealableFault,
  Undo,
  FaultTarget,
  PreparedFault,
} from '../cluster/fault.ts';
import type { Member } from '../cluster/member.ts';
import { quoted } from '../lib/advice.ts';
import { DrillError } from '../lib/errors.ts';
import { nameList } from '../lib/listed.ts';
import {
  type OptionsOf,
  type ParameterTable,
  type ParameterValues,
  readOptions,
} from '../lib/parameters.ts';
import type { FaultTrait } from '../record/journal/fault-traits.ts';

export type FaultFamily = 'network' | 'disk' | 'process' | 'resources' | 'time';

/** What a fault acts on; `links` are those from the targets to their peers. */
interface Places {
  member: [member: Member];
  members: [members: readonly Member[]];
  links: [targets: readonly Member[], towards: readonly Member[]];
}

/** What the command line and the docs know about a fault. */
interface FaultDescription<P extends ParameterTable, U extends Undo, O extends keyof Places> {
  /** Also the name of its file. */
  readonly name: string;
  /** One sentence that starts with a verb: "Stop members with SIGTERM." */
  readonly summary: string;
  readonly undo: U;
  /** Completes "Requires …": capabilities, kernel features, settings of the cluster. Default: only Docker. */
  readonly needs?: string;
  /** What it needs on a cluster that drill did not start; absent if it does not work there. */
  readonly external?: readonly Need[] | undefined;
  /** What checks must know about it, for example that it may end etcd. */
  readonly traits?: readonly FaultTrait[];
  readonly on: O;
  /** Its parameters for `--set`, which are its options in drills. */
  readonly parameters: P;
}

interface FaultDefinition<
  P extends ParameterTable,
  U extends Undo,
  O extends keyof Places,
> extends FaultDescription<P, U, O> {
  /** Gets all parameters, durations in milliseconds. Throws if they contradict each other. */
  create(...on: [...Places[O], ParameterValues<P>]): Created<FaultWith<U>>;
}

type FaultWith<U extends Undo> = U extends 'irreversible' ? Damage : HealableFault;
type Given = 'name' | 'undo' | 'external' | 'targets' | 'parameters';
/** What follows from the definition is filled in. */
type Created<F extends Fault> = Omit<F, Given> & Partial<Pick<F, Given>>;

/** The members that `--target` and `--towards` name. */
export interface FaultPlace {
  readonly targets: readonly Member[];
  /** The peers of a network fault; by default every other member. */
  readonly towards: readonly Member[];
}

/** A fault as the command line sees it. */
export interface FaultKind<P extends ParameterTable = ParameterTable> extends FaultDescription<
  P,
  Undo,
  keyof Places
> {
  /** Its folder. */
  readonly family: FaultFamily;
  readonly needs: string;
  build(on: FaultPlace, parameters: ParameterValues<P>): Fault;
}

/** Defines a fault. Drills call the result; `kind` describes it to the command line and the docs. */
export function defineFault<
  const P extends ParameterTable,
  const U extends Undo,
  const O extends keyof Places,
>({
  create,
  ...description
}: FaultDefinition<P, U, O>): ((...on: [...Places[O], options?: OptionsOf<P>]) => FaultWith<U>) & {
  readonly kind: Omit<FaultKind, 'family'>;
} {
  const { name, undo, external, traits, on, parameters } = description;
  const make = (place: Places[O], values: ParameterValues<P>): FaultWith<U> => {
    const targets = [place[0]].flat();
    const created = create(...place, values);
    const known = { name, undo, external, traits, targets, needsTarget: true, parameters: values };
    return { ...known, ...created } as unknown as FaultWith<U>;
  };
  const fault = (...given: [...Places[O], options?: OptionsOf<P>]): FaultWith<U> => {
    const places = on === 'links' ? 2 : 1;
    if (given.length < places)
      throw new DrillError(
        `\`${name}\` takes ${on === 'links' ? 'the members on both sides' : 'its target'}, but got ${given.length === 1 ? '1 argument' : 'no argument'}.`,
      );
    const options = given[places] as OptionsOf<P> | undefined;
    // A member and a list of one are the same, because Node.js runs scenarios without checking their types.
    const lists = given.slice(0, places).map((each) => [each].flat() as Member[]);
    const place = on === 'member' ? lists.map((list) => onlyTarget(name, list)) : lists;
    return make(place as unknown as Places[O], readOptions(name, parameters, options));
  };
  const kind: Omit<FaultKind<P>, 'family'> = {
    needs: 'only Docker',
    ...description,
    build({ targets, towards }, values) {
      const place = {
        member: () => [onlyTarget(name, targets)],
        members: () => [targets],
        links: () => [targets, towards],
      }[on]();
      return make(place as Places[O], values);
    },
  };
  return Object.assign(fault, { kind });
}

export function onlyTarget<M extends { readonly name: string }>(
  fault: string,
  targets: readonly M[],
): M {
  const [target, ...more] = targets;
  if (target && more.length === 0) return target;
  throw new DrillError(
    `${fault} takes one target, but got ${targets.length === 0 ? 'none' : nameList(targets)}: name one member.`,
  );
}

export interface FaultScripts {
  readonly target: FaultTarget;
  readonly inject: string;
  /** Idempotent: it also runs if drill dies, and again when drill heals the fault. */
  readonly undo: string;
}

/** The phases of a fault that is injected and reverted by one shell script per target. */
export const shellPhases = (
  ...scripts: readonly FaultScripts[]
): Pick<PreparedFault, 'undoScripts' | 'inject' | 'heal' | 'commands'> => ({
  undoScripts: new Map(scripts.map(({ target, undo }) => [target, undo])),
  inject: () => Promise.all(scripts.map(({ target, inject }) => target.session.must(inject))),
  heal: () => Promise.all(scripts.map(({ target, undo }) => target.session.must(undo))),
  commands: {
    inject: scripts.map(({ target, inject }) => byHand(target, inject)),
    heal: scripts.map(({ target, undo }) => byHand(target, undo)),
  },
});

/** The command that runs `script` where the fault runs it, for people. */
export const byHand = ({ container, host, exec }: FaultTarget, script: string): string =>
  host === undefined
    ? `${exec ?? `docker exec ${container}`} sh -c ${quoted(script)}`
    : `ssh ${host} ${quoted(`sudo sh -c ${quoted(script)}`)}`;

interface Named {
  readonly name: string;
}

/** `m1 was paused`, `m1 and m2 were paused`. */
export const happenedTo = (members: readonly Named[], what: string): string =>
  `${nameList(members)} ${members.length === 1 ? 'was' : 'were'} ${what}`;

/** `from m1 to m2 and m3`; `between m1, m2 and m3` where each sends to every other. */
export function along(links: readonly { readonly from: Named; readonly to: Named }[]): string {
  const senders = nameList(links.map(({ from }) => from));
  const receivers = links.map(({ to }) => to);
  const isMutual = links.every(({ from }) => receivers.includes(from));
  return isMutual ? `between ${senders}` : `from ${senders} to ${nameList(receivers)}`;
}
