import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readFiles } from '../../src/cli/explain/open-files.ts';
import { explain } from '../../src/explain/explain.ts';
import type { Incident } from '../../src/explain/incidents.ts';
import type { JournalEvent } from '../../src/record/journal/events.ts';
import { explained, withoutStarts } from '../../test/explain/recorded.ts';
import type { Injected } from './one-cause.ts';

export interface Judged {
  readonly cause: Injected;
  readonly member: string;
  /** The fault cost an election, or the member went down, was paused or was cut off. False if it has no cause to name. */
  readonly isCostly: boolean;
  /** `wrong` wins over `right`. Without a fault, any incident is wrong, and none is right. */
  readonly outcome: 'right' | 'wrong' | 'no cause' | 'no incident';
  readonly incidents: readonly Incident[];
}

export interface JudgedTwice extends Judged {
  /** The outcome if the logs begin after the start of each member, as those of a cluster that has run for months. */
  readonly withoutStarts: Judged['outcome'];
}

/** These leave no evidence of their own, so the right answer is an incident without a cause. */
const nameless: ReadonlySet<Injected> = new Set(['cpu-quota', 'delay']);

/** Gives `explain` the logs of the members of a run, and compares its answer with the journal. */
export async function judge(folder: string): Promise<JudgedTwice> {
  const members = ['m1', 'm2', 'm3'];
  const logOf = (member: string): string => join(folder, 'logs', `${member}.log`);
  const journal = linesOf(join(folder, 'journal.jsonl')).map(
    (line) => JSON.parse(line) as JournalEvent,
  );
  const whole = explain(await readFiles(members.map(logOf), { nowMs: Date.now() }));
  const files = Object.fromEntries(members.map((member) => [member, linesOf(logOf(member))]));
  const shortened = await explained(withoutStarts(files));
  return {
    ...compare(journal, whole.incidents),
    withoutStarts: compare(journal, shortened.incidents).outcome,
  };
}

const linesOf = (path: string): string[] => readFileSync(path, 'utf8').split('\n').filter(Boolean);

export function compare(journal: readonly JournalEvent[], incidents: readonly Incident[]): Judged {
  const observed = (name: string): number =>
    journal.findIndex((event) => event.type === 'observation' && event.name === name);
  const told = journal[observed('cause')];
  if (told?.type !== 'observation') throw new Error('The journal names no cause.');
  const { cause } = told.data as { cause: Injected };
  const member = told.member ?? '';
  const during = journal.slice(observed('cause'), observed('caused'));
  const states = during.flatMap((event) => (event.type === 'member.state' ? event.state : []));
  const isOut = states.length > 0 || cause === 'cut-link' || cause === 'certificates';
  const hasCause = cause !== 'none' && !nameless.has(cause);
  const isCostly = hasCause && (isOut || during.some(({ type }) => type === 'elected'));
  const names = (expected: string) => (incident: Incident) =>
    incident.cause === expected && incident.members.join() === (expected === 'quota' ? '' : member);
  // A stalled disk is an extremely slow one.
  const isRight = names(cause === 'stalled-disk' ? 'slow-disk' : cause);
  // A member is killed before its files are damaged.
  const isTrue = (incident: Incident): boolean =>
    isRight(incident) || (states.includes('killed') && names('crash')(incident));
  function outcome(): Judged['outcome'] {
    if (cause === 'none') return incidents.length === 0 ? 'right' : 'wrong';
    if (incidents.some((incident) => incident.cause !== null && !isTrue(incident))) return 'wrong';
    if (nameless.has(cause) ? incidents.length > 0 : incidents.some(isRight)) return 'right';
    return incidents.length > 0 ? 'no cause' : 'no incident';
  }
  return { cause, member, isCostly, outcome: outcome(), incidents };
}
