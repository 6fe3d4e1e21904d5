import type { Cut, JournalEvent, JournalEventOf } from '../record/journal/events.ts';
import type { FaultTrait } from '../record/journal/fault-traits.ts';
import { eventsOf, memoized, type RecordedRun } from '../record/journal/recorded-run.ts';
import { tooSlow } from './quorum.ts';
import type { Span } from './span.ts';

/** One fault of a run, in milliseconds since its start. `Infinity`: it did not happen. */
export interface Fault {
  readonly id: string;
  readonly name: string;
  readonly traits: ReadonlySet<FaultTrait>;
  readonly title: string;
  /** What it did to the cluster, in past tense; absent in older journals. */
  readonly effect?: string;
  readonly targets: readonly string[];
  /** The kind of file that it damages: `db`, `wal` or `snapshot`. */
  readonly file?: string;
  /** The container of the application that it parts from etcd. */
  readonly client?: string;
  /** The links whose packets it delays, drops or changes. */
  readonly shaped?: Cut['links'];
  /** Whether it lasted. Damage and resets are over as soon as they are injected. */
  readonly isLasting: boolean;
  /** Unlike damage, it leaves nothing behind. */
  readonly isMomentary?: true;
  /** The leader that a majority reported at its injection. */
  readonly leader: string | null;
  readonly cut?: Cut;
  /** What it cuts in each cycle. */
  readonly flaps?: Cut;
  /** How long it does so in each cycle, at least. */
  readonly flapsForMs?: number;
  /** From `injectingMs` to `endsMs`, without the times in which a flapping fault certainly had no effect. */
  readonly spells: readonly Span[];
  /** Links that may be unusable because of heavy loss or a long delay. */
  readonly lossy?: Cut;
  /** It may slow down the whole Docker host. */
  readonly loadsHost: boolean;
  /** Reverted without resetting connections, so TCP's backoff delays the recovery of the links. */
  readonly naturalRevert: boolean;
  /** The fault may have an effect from here on. */
  readonly injectingMs: number;
  /** The fault is active on every target, so it affects all operations invoked from here on. */
  readonly injectedMs: number;
  /**
   * The last moment at which the fault is known to be active: before its revert, or before drill found it
   * gone. Irreversible damage ends with its scope, or when a damaged member starts again.
   */
  readonly endsMs: number;
  readonly revertedMs: number;
  /** The fault is reverted, or the scope of irreversible damage has ended. */
  readonly overMs: number;
  /** The time for which people read that it was active; without an end if it was never reverted. */
  readonly startMs: number;
  readonly endMs: number;
  readonly state: 'injecting' | 'injected' | 'healed' | 'left' | 'heal-failed' | 'lease-expired';
  /** `unproved`: it had no effect, or lost it before it was reverted. */
  readonly proof: 'none' | 'proved' | 'unproved';
  /** What was seen, in the order of the journal. */
  readonly evidence: readonly Evidence[];
  /** Why the fault may not have been active all the time from `injectedMs` to `endsMs`. */
  readonly doubts: readonly string[];
}

export interface Evidence {
  readonly t: number;
  readonly about: 'injection' | 'revert' | 'failure';
  readonly text: string;
}

/** What etcd logs when it has cut off the damaged end of its write-ahead log. */
export const repairedWal = /^(?:etcdserver: )?repaired WAL\b/;

/** etcd goes on with an older snapshot file. */
export const rejectsSnapshot =
  /^failed to read a snap file|corrupted snapshot file|unexpected empty snapshot/;

/** Every fault of a run, in the order of injection. */
export const faultsOf = memoized((run: RecordedRun): readonly Fault[] => {
  const lives = new Map<string, JournalEvent[]>();
  for (const event of run.events)
    if ('fault' in event) lives.set(event.fault, [...(lives.get(event.fault) ?? []), event]);
  const lastMs = run.events.at(-1)?.t ?? 0;
  return [...lives.values()].flatMap((life) => {
    const injecting = first(life, 'fault.injecting');
    return injecting === undefined ? [] : [faultOf(run, injecting, life, lastMs)];
  });
});

/** Whether a fault may keep members from each other or from their clients. */
export const maySeparate = ({ cut, flaps, lossy, traits }: Fault): boolean =>
  (cut ?? flaps ?? lossy) !== undefined || traits.has('stalls-disk');

/** From the injection of a fault until its revert is verified. */
export const spanOf = ({ injectingMs, overMs }: Fault): Span => ({
  startMs: injectingMs,
  endMs: overMs,
});

export const damagesData = ({ traits }: Fault): boolean =>
  traits.has('corrupts-data') || traits.has('deletes-data');

/** After the revert, TCP's backoff may last as long as the fault did. */
export const backoffEndMs = ({ injectingMs, revertedMs }: Fault): number =>
  2 * revertedMs - injectingMs;

/** Whether a fault may have had an effect between two times: not while it was off, but until it was over. */
export const mayAct = ({ spells, overMs }: Fault, fromMs: number, toMs: number): boolean =>
  spells.some(
    ({ startMs, endMs }, index) =>
      startMs <= toMs && fromMs <= (index === spells.length - 1 ? overMs : endMs),
  );

function faultOf(
  run: RecordedRun,
  injecting: JournalEventOf<'fault.injecting'>,
  life: readonly JournalEvent[],
  lastMs: number,
): Fault {
  const { fault: id, name, title, effect, targets, undo, momentary, cut } = injecting;
  const at = (type: JournalEvent['type']) => first(life, type)?.t ?? Infinity;
  const injectedMs = at('fault.injected');
  const damageEndsMs =
    undo === 'irreversible' ? startedAgainMs(run, targets, injectedMs) : Infinity;
  const endsMs = Math.min(
    ...(['fault.healing', 'fault.left', 'fault.unproved', 'fault.lease-expired'] as const).map(at),
    damageEndsMs,
    lastMs,
  );
  const story = life.reduce(told, { state: 'injecting', proof: 'none', evidence: [] });
  const traits = new Set(injecting.traits);
  const { file } = injecting.parameters;
  const naturalRevert = injecting.parameters['heal'] === 'natural' || traits.has('leaves-backoff');
  const healing = first(life, 'fault.healing');
  const off = healing?.pauses ?? [];
  const pauses = naturalRevert ? afterBackoff(injecting.t, off) : off;
  const lossy = injecting.lossy ?? slowCut(run, injecting);
  return {
    id,
    name,
    traits,
    title,
    ...(effect !== undefined && { effect }),
    targets,
    ...clientOf(injecting),
    ...(injecting.shaped && { shaped: injecting.shaped }),
    isLasting: undo !== 'irreversible' && momentary !== true,
    ...(momentary && { isMomentary: true }),
    leader: leaderAt(run, injecting),
    ...(cut !== undefined && { cut }),
    ...(injecting.flaps && { flaps: injecting.flaps }),
    ...(typeof file === 'string' && { file }),
    ...(traits.has('repeats') && { flapsForMs: Number(injecting.parameters['on']) }),
    ...(lossy && { lossy }),
    loadsHost: injecting.loadsHost === true,
    naturalRevert,
    spells: spellsOf({ startMs: injecting.t, endMs: endsMs }, pauses),
    injectingMs: injecting.t,
    injectedMs,
    endsMs,
    revertedMs: at('fault.healed'),
    overMs: Math.min(at('fault.healed'), at('fault.left')),
    startMs: injectedMs === Infinity ? injecting.t : injectedMs,
    endMs:
      story.state === 'heal-failed' || story.state === 'injected'
        ? Infinity
        : Math.min(endsMs, flapsEndMs(injecting, injectedMs, healing)),
    ...story,
    doubts: doubtsOf(title, life),
  };
}

const clientOf = ({ traits, parameters: { client } }: JournalEventOf<'fault.injecting'>) =>
  traits?.includes('parts-client') && typeof client === 'string' && { client };

const leaderAt = (run: RecordedRun, { cut, t }: JournalEventOf<'fault.injecting'>): string | null =>
  cut?.leader ?? eventsOf(run, 'leader').findLast((report) => report.t <= t)?.leader ?? null;

function spellsOf(whole: Span, pauses: readonly Span[]): Span[] {
  const starts = [whole.startMs, ...pauses.map(({ endMs }) => endMs)];
  return starts.map((startMs, nth) => ({
    startMs: Math.min(startMs, whole.endMs),
    endMs: Math.min(pauses[nth]?.startMs ?? Infinity, whole.endMs),
  }));
}

/** Delays add up with those of the faults that are active already. */
function slowCut(run: RecordedRun, own: JournalEventOf<'fault.injecting'>): Cut | undefined {
  if (own.delays === undefined) return undefined;
  const healed = eventsOf(run, 'fault.healed').filter(({ t }) => t < own.t);
  const delays = eventsOf(run, 'fault.injecting')
    .filter(({ t, fault }) => t <= own.t && !healed.some((each) => each.fault === fault))
    .flatMap((each) => each.delays ?? []);
  const links = tooSlow(delays, Number(eventsOf(run, 'run.started')[0]?.spec['electionMs']));
  return links.length === 0 ? undefined : { links, scope: 'peer', leader: null, term: 0 };
}

/** A cycle that begins so shortly before the revert was not even verified. */
const verifiedWithinMs = 500;

/**
 * When a flapping fault ended: its last pause counts for no longer than the fault before it. Phases last until they are
 * verified, which older journals do not show.
 */
function flapsEndMs(
  { traits = [], parameters: { on, off, cycles } }: JournalEventOf<'fault.injecting'>,
  injectedMs: number,
  healing: JournalEventOf<'fault.healing'> | undefined,
): number {
  if (!traits.includes('repeats')) return Infinity;
  const [onMs, offMs] = [Number(on), Number(off)];
  const countedMs = Math.min(onMs, offMs);
  const plannedMs = injectedMs + Number(cycles ?? Infinity) * (onMs + offMs) - offMs + countedMs;
  if (healing?.pauses === undefined) return plannedMs;
  const last = healing.pauses.at(-1);
  if (last === undefined || healing.t - last.endMs >= verifiedWithinMs) return Infinity;
  return Math.max(last.startMs + countedMs, healing.pauses.length === cycles ? plannedMs : 0);
}

/** What TCP's backoff leaves of each pause. It may last as long as the links have been unusable. */
function afterBackoff(injectingMs: number, pauses: readonly Span[]): Span[] {
  const left: Span[] = [];
  for (const pause of pauses) {
    const startMs = 2 * pause.startMs - (left.at(-1)?.endMs ?? injectingMs);
    if (startMs < pause.endMs) left.push({ ...pause, startMs });
  }
  return left;
}

type Story = Pick<Fault, 'state' | 'proof' | 'evidence'>;

function told(story: Story, event: JournalEvent): Story {
  const saw = (about: Evidence['about'], ...texts: readonly string[]) => ({
    evidence: [...story.evidence, ...texts.map((text) => ({ t: event.t, about, text }))],
  });
  switch (event.type) {
    case 'fault.injected':
      return { ...story, state: 'injected' };
    case 'fault.proved': {
      const proof = story.proof === 'unproved' ? 'unproved' : 'proved';
      return { ...story, proof, ...saw('injection', ...event.evidence) };
    }
    case 'fault.unproved':
      return { ...story, proof: 'unproved', ...saw('failure', event.reason) };
    case 'fault.healed': {
      const state = story.state === 'lease-expired' ? story.state : 'healed';
      return { ...story, state, ...saw('revert', ...event.evidence) };
    }
    case 'fault.heal-failed': {
      const byHand = event.commands.map((command) => `To revert it by hand: ${command}`);
      return { ...story, state: 'heal-failed', ...saw('failure', event.reason, ...byHand) };
    }
    case 'fault.left':
      return { ...story, state: 'left' };
    case 'fault.lease-expired': {
      const why = 'Its lease ran out, so it was reverted automatically.';
      return { ...story, state: 'lease-expired', ...saw('failure', why) };
    }
    default:
      return story;
  }
}

function startedAgainMs(run: RecordedRun, targets: readonly string[], injectedMs: number): number {
  const started = eventsOf(run, 'member.state').find(
    ({ t, member, state }) => t >= injectedMs && state === 'starting' && targets.includes(member),
  );
  return started?.t ?? Infinity;
}

function doubtsOf(title: string, life: readonly JournalEvent[]): string[] {
  // An expired lease is also why the fault was not found any more.
  if (first(life, 'fault.lease-expired') !== undefined)
    return [`"${title}" was reverted too early, because its lease expired`];
  const unproved = first(life, 'fault.unproved');
  if (unproved !== undefined) return [`"${title}" was not active: ${unproved.reason}`];
  if (first(life, 'fault.injected') === undefined) return [`"${title}" was never fully injected`];
  if (first(life, 'fault.proved') === undefined)
    return [`"${title}" was injected but never verified`];
  return [];
}

function first<T extends JournalEvent['type']>(
  events: readonly JournalEvent[],
  type: T,
): JournalEventOf<T> | undefined {
  return events.find((event): event is JournalEventOf<T> => event.type === type);
}
