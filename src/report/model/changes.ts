import { absentMs } from '../../facts/absences.ts';
import type { Fault } from '../../facts/faults.ts';
import { powerCutsOf } from '../../facts/power-cuts.ts';
import type { Step } from '../../facts/steps.ts';
import { stopsBeside, stopsOf, wasDownLonger } from '../../facts/stops.ts';
import { versionChanges } from '../../facts/versions.ts';
import { listed } from '../../lib/listed.ts';
import type { RecordedRun } from '../../record/journal/recorded-run.ts';
import type { Rehearsal } from '../../record/rehearsal.ts';
import { amount, bytes, duration } from '../../lib/format.ts';
import { byName } from './leadership.ts';

export interface Changes {
  readonly run: RecordedRun;
  readonly faults: readonly Fault[];
  readonly steps: readonly Step[];
  readonly backup: Rehearsal | null;
}

const mostEffects = 3;

/** What the drill did: a restored backup, faults, version changes, or the effects of steps. */
export function changesOf({ run, faults, steps, backup }: Changes): string {
  if (backup !== null) return rehearsed(backup);
  const versions = versionChangesOf(run);
  const stops = stopsBeside(run, faults);
  if (faults.length > 0)
    return [versions ?? [], faultsText(run, faults), stopsText(stops)].flat().join('; ');
  const told = versions ?? stepsText(steps);
  if (told === '') return withoutEffects(run);
  // A kill that belongs to an upgrade, or to a step with an effect, has been told with it.
  const covering = steps.filter(
    ({ id, effect }) => effect !== undefined || id === 'change-version',
  );
  const others = stops.filter(({ t }) =>
    covering.every(({ startMs, endMs }) => t < startMs || t > endMs),
  );
  return [told, ...stopsText(others)].join('; ');
}

/** Power cuts need no fault, and a scenario may take members down by itself. */
function withoutEffects(run: RecordedRun): string {
  const { length } = powerCutsOf(run);
  if (length > 0) return `${amount(length, 'power cut was', 'power cuts were')} simulated`;
  return listed(stopsText(stopsOf(run))) || 'no fault was injected';
}

const stopsText = (stops: ReturnType<typeof stopsOf>): string[] =>
  [...Map.groupBy(stops, ({ state }) => state)].map(([state, same]) => happenedTo(same, state));

function happenedTo(events: readonly { readonly member: string }[], what: string): string {
  const names = [...new Set(events.map(({ member }) => member))].toSorted(byName);
  return `${listed(names)} ${names.length === 1 ? 'was' : 'were'} ${what}`;
}

function rehearsed({ snapshot, restored }: Rehearsal): string {
  const { keys, keyBytes, valueBytes, revision } = snapshot;
  if (keys === 0) return `the backup has no keys (revision ${revision}). Is it the right file?`;
  const what = `${amount(keys, 'key')} (${bytes(keyBytes + valueBytes)}) at revision ${revision}`;
  return restored === undefined
    ? `the backup has ${what}, which were not compared with a restored cluster`
    : `restored ${what} on ${amount(restored.members.length, 'member')}`;
}

export function stepsText(steps: readonly Step[]): string {
  const effects = steps.flatMap(({ name, effect, outcome, skipped }) => {
    if (effect === undefined || skipped !== undefined) return [];
    return outcome === 'done' ? effect : `the step “${name}” did not finish`;
  });
  return listed([...new Set(effects)]);
}

/** Faults with the same effect are mentioned once, with their number instead of their duration. */
function faultsText(run: RecordedRun, faults: readonly Fault[]): string {
  const same = [...Map.groupBy(faults, effectOf)];
  // Those with the most targets are the likeliest causes of what followed.
  const widest = same
    .toSorted(
      ([, one], [, other]) => (other[0]?.targets.length ?? 0) - (one[0]?.targets.length ?? 0),
    )
    .slice(0, mostEffects);
  const told = same
    .filter((each) => widest.includes(each))
    .map(([effect, { length, 0: first }]) =>
      length > 1 || first === undefined
        ? `${effect} ${length} times`
        : effect + lasting(run, first),
    );
  const more = faults.length - widest.flatMap(([, named]) => named).length;
  if (more > 0) told.push(`${more} more ${more === 1 ? 'fault was' : 'faults were'} injected`);
  return told.join('; ');
}

function effectOf({ effect, title, leader, proof, injectedMs }: Fault): string {
  if (proof === 'unproved') return `the fault “${title}” could not be verified`;
  if (injectedMs === Infinity) return `the fault “${title}” was not fully injected`;
  if (effect === undefined) return `the fault “${title}” was active`;
  return effect.replace(/[\w.-]+/g, (word) => (word === leader ? `${word} (leader)` : word));
}

function lasting(run: RecordedRun, fault: Fault): string {
  const { isLasting, proof, state, injectedMs, endMs } = fault;
  if (!isLasting || proof === 'unproved' || injectedMs === Infinity) return '';
  const time = ` for ${wasDownLonger(run, fault) ? 'at least ' : ''}${duration(endMs - injectedMs - absentMs(run, fault))}`;
  return state === 'heal-failed' ? `${time} and could not be reverted` : time;
}

/** The versions that members changed to, for the headline; undefined if none changed. */
export function versionChangesOf(run: RecordedRun): string | undefined {
  const members = [...Map.groupBy(versionChanges(run), ({ member }) => member)];
  const told = [...Map.groupBy(members, ([, changes]) => pathOf(changes))].map(([path, same]) =>
    happenedTo(
      same.map(([member]) => ({ member })),
      `changed from etcd ${path}`,
    ),
  );
  return told.join('; ') || undefined;
}

/** The versions of one member. */
function pathOf(changes: readonly { readonly from: string; readonly to: string }[]): string {
  const versions = [...new Set(changes.flatMap(({ from, to }) => [from, to]))];
  const path = versions.join(' to ');
  const last = changes.at(-1)?.to;
  if (last !== versions.at(-1))
    return `${path} and back${last === versions[0] ? '' : ` to ${last}`}`;
  return changes.length < versions.length ? path : `${path} with a rollback on the way`;
}
