import { lengthOf, type Span } from '../../facts/span.ts';
import { recoveriesOf, type Step } from '../../facts/steps.ts';
import { amount, duration, instant } from '../../lib/format.ts';
import { listed } from '../../lib/listed.ts';
import type { JournalEventOf } from '../../record/journal/events.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import { type Aside, type RepairFacts, repairFactsOf } from '../../record/repair.ts';
import { type Look, outcomeLook } from '../looks.ts';
import type { RunOutcome } from './outcome.ts';

type Header = JournalEventOf<'run.started'>;

/** What somebody on call asks after a restore, its undo or a replacement. */
export interface RepairSummary extends Pick<RepairFacts, 'wasDown' | 'undo' | 'ifUnfinished'> {
  readonly look: Look;
  /** Sentences by their subject, such as `Backup`. */
  readonly answers: readonly (readonly [string, string])[];
  /** While the repair kept the whole cluster down. */
  readonly outage: (Span & { readonly isOver: boolean }) | undefined;
}

/** The words that differ, by the name of the command. */
interface Words {
  readonly done: string;
  /** If the cluster does not run on the backup afterwards. */
  readonly backup?: string;
  /** What the folders that were moved aside contain. */
  readonly aside: string;
  /** Writes since then are dropped. */
  readonly since?: string;
  /** It drops data of the cluster that drill restored, so it needs no cluster id to count. */
  readonly isUndo?: true;
}

const wordsByCommand = new Map<string, Words>([
  ['restore', { done: 'Restored', aside: 'Old data', since: 'the backup' }],
  [
    'restore --undo',
    {
      done: 'Restore undone',
      backup: 'Restore of',
      aside: 'Restored data',
      since: 'the restore',
      isUndo: true,
    },
  ],
  ['replace', { done: 'Replaced', aside: 'Old data' }],
]);
const otherWords: Words = { done: outcomeLook.held.word, aside: 'Old data' };

export function repairOf(
  run: RecordedRun,
  header: Header,
  steps: readonly Step[],
  outcome: RunOutcome,
): RepairSummary {
  const facts = repairFactsOf(run);
  const words = wordsByCommand.get(header.drill) ?? otherWords;
  const [recovery] = recoveriesOf(run);
  // After a failed check in the outage, no step follows, and a control plane stays stopped.
  const wentOn =
    recovery?.outcome === 'done' && steps.some(({ startMs }) => startMs >= recovery.endMs);
  const outage = recovery && { ...recovery, isOver: wentOn && !facts.staysDown };
  const answers = Object.entries({
    [words.backup ?? 'Backup']: backupText(facts, header),
    Outage: outage ? outageText(outage, facts, header) : withoutOutage(steps, facts, header),
    Dropped: facts.aside && droppedText(facts, words),
    [words.aside]: facts.aside && asideText(facts.aside, facts.savedTo),
  });
  return {
    look: lookOf(outcome, facts, words),
    answers: answers.flatMap(([subject, text]) => (text === undefined ? [] : [[subject, text]])),
    outage,
    wasDown: facts.wasDown,
    undo: facts.aside && !facts.ifUnfinished ? facts.undo : undefined,
    ifUnfinished: facts.ifUnfinished,
  };
}

function lookOf({ kind }: RunOutcome, { ifUnfinished }: RepairFacts, { done }: Words): Look {
  const look = outcomeLook[kind];
  if (kind === 'held') return { ...look, word: done };
  if (ifUnfinished !== undefined)
    return kind === 'violated' ? look : { ...outcomeLook.error, word: 'Unfinished' };
  return kind === 'inconclusive' ? { ...look, word: `${done}, but not verified` } : look;
}

function backupText({ backup }: RepairFacts, { parameters, startedAt }: Header) {
  if (backup === undefined) return textIn(parameters['backup']);
  const { path, takenAt, rescuedUpTo } = backup;
  if (takenAt === undefined) return `${path}. It has no manifest, so its age is unknown.`;
  if (rescuedUpTo !== undefined)
    return `${path}, rescued at ${instant(takenAt)}, with the data up to revision ${rescuedUpTo}.`;
  const ageMs = Math.max(0, Date.parse(startedAt) - Date.parse(takenAt));
  return `${path}, taken ${instant(takenAt)}, ${duration(ageMs)} before this restore.`;
}

const textIn = (value: unknown) => (typeof value === 'string' ? value : undefined);

function outageText(
  outage: NonNullable<RepairSummary['outage']>,
  { wasDown }: RepairFacts,
  { startedAt }: Header,
): string {
  const at = (ms: number): string => instant(new Date(Date.parse(startedAt) + ms).toISOString());
  if (!outage.isOver) return `Since ${at(outage.startMs)}. The cluster may still be down.`;
  const lasted = duration(lengthOf(outage));
  return wasDown
    ? `Until ${at(outage.endMs)}. The cluster was already down; stopping and starting it took ${lasted}.`
    : `${lasted}, from ${at(outage.startMs)}.`;
}

/** A member that is being replaced has no vote from its stop or removal until its promotion. */
function withoutOutage(
  steps: readonly Step[],
  { wasDown }: RepairFacts,
  { parameters }: Header,
): string {
  if (wasDown) return 'The cluster was already down, and may still be.';
  const member = textIn(parameters['member']);
  const left = steps.find(({ id }) => id === 'stop' || id === 'remove');
  if (member === undefined || left === undefined) return 'None. drill did not stop the cluster.';
  const promoted = steps.find(({ id, outcome }) => id === 'promote' && outcome === 'done');
  const vote = promoted
    ? `was a voter again after ${duration(promoted.endMs - left.startMs)}`
    : 'is not a voter yet';
  return `None. drill stopped only ${member}, which ${vote}.`;
}

function droppedText({ dropsAfter, replaced, aside = [] }: RepairFacts, { since, isUndo }: Words) {
  if (since === undefined)
    return 'Only the member’s own copy of the data. The other members keep theirs.';
  if (dropsAfter === undefined) return 'Nothing. No member had used the restored data.';
  // A backup without a manifest does not tell its cluster.
  const clusterId = isUndo ? replaced?.clusterId : dropsAfter.clusterId;
  if (replaced === undefined || clusterId === undefined || aside.length === 0)
    return `Every write since ${since}. drill could not count them.`;
  if (clusterId !== replaced.clusterId)
    return `All data of the cluster ${replaced.clusterId}, at revision ${replaced.revision}. The backup is of another cluster, or of this one before an earlier restore.`;
  const writes = replaced.revision - dropsAfter.revision;
  if (writes < 0)
    return `The cluster was at revision ${replaced.revision}, behind ${since}. If it had lost its data, the writes that it took since then are dropped.`;
  return writes > 0
    ? `${amount(writes, 'write')} since ${since}, plus any that clients sent just before the members stopped.`
    : `drill found no write since ${since}. If clients wrote just before the members stopped, those writes are dropped.`;
}

function asideText(aside: Aside, savedTo: string | undefined): string {
  if (aside.length === 0) return 'There was none.';
  const saved = savedTo === undefined ? '' : ` drill also saved it as the backup ${savedTo}.`;
  return `In ${foldersText(aside)}.${saved}`;
}

/** `/var/lib/etcd/member.before-… of m1 and m2` */
export function foldersText(aside: Aside): string {
  const byFolder = [...Map.groupBy(aside, ({ folder }) => folder)];
  return listed(
    byFolder.map(([folder, same]) => `${folder} of ${listed(same.map(({ member }) => member))}`),
  );
}
