import type {
  BareFinding,
  HistoryFinding,
  PropertyName,
  PropertyResult,
} from '../checker/result.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import type { Violation } from '../record/verdict.ts';
import { amount, sentenceCase } from '../lib/format.ts';
import { type Assertion, conclude, type Findings, signed } from './assertion.ts';
import { knownBugsIn } from './evidence/explained-by.ts';
import { propertiesOf } from './evidence/properties.ts';

/** What people read about a property of the checker. */
interface HistoryCheck {
  readonly title: string;
  /** What clients saw if it does not hold. */
  readonly broken: string;
  /** The count that says how many cases the run had. */
  readonly cases: keyof typeof units;
}

/** The counts of the checker's results: what could have failed a check. */
const units = {
  operations: ['operation'],
  reads: ['read'],
  events: ['watch event'],
  followed: ['watch event'],
  shared: ['revision with several events', 'revisions with several events'],
  resumed: ['resumed watch', 'resumed watches'],
  progress: ['progress notification'],
  withheld: ['event of other keys', 'events of other keys'],
  previous: ['previous value'],
  puts: ['put'],
  attached: ['attached key'],
  revokes: ['revoked lease'],
  lapsed: ['expired lease'],
  answers: ['answer'],
} as const satisfies Record<string, readonly [string, string?]>;

/** etcd's promises to its clients, judged by the checker from the recorded history alone. */
export const historyChecks: Readonly<Record<PropertyName, HistoryCheck>> = {
  'kv.linearizable': {
    title: 'Reads and writes are linearizable',
    broken: 'Reads or writes contradicted each other',
    cases: 'operations',
  },
  // Violated only where the data itself is linearizable.
  'kv.revision-integrity': {
    title: 'Responses carry correct revisions, versions and counts',
    broken: 'Responses carried wrong revisions, versions or counts',
    cases: 'operations',
  },
  'kv.serializable-snapshot': {
    title: 'Serializable and historical reads match their revision',
    broken: 'Serializable or historical reads did not match their revision',
    cases: 'reads',
  },
  // Until the member restarts.
  'kv.serializable-monotonic': {
    title: 'Serializable reads from one member never go back in time',
    broken: 'Serializable reads from one member went back in time',
    cases: 'reads',
  },
  'watch.ordered': {
    title: 'Watch events arrive in revision order',
    broken: 'Watch events arrived out of order',
    cases: 'followed',
  },
  'watch.unique': {
    title: 'No watch event arrives twice',
    broken: 'Watch events arrived twice',
    cases: 'events',
  },
  'watch.atomic': {
    title: 'Watch events of one revision arrive together',
    broken: 'Watch events of one revision arrived apart',
    cases: 'shared',
  },
  'watch.reliable': {
    title: 'No watch event is missing',
    broken: 'Watch events are missing',
    cases: 'events',
  },
  // Unless the watch is told that its start revision is compacted.
  'watch.resumable': {
    title: 'Watches begin at the revision they asked for',
    broken: 'Watches began before or after the revision that they asked for',
    cases: 'resumed',
  },
  'watch.bookmarkable': {
    title: 'Progress notifications come after all events they cover',
    broken: 'Progress notifications came before events that they cover',
    cases: 'progress',
  },
  'watch.filter': {
    title: 'Watches get only the keys and event types they asked for',
    broken: 'Watches got keys or event types that they did not ask for',
    cases: 'withheld',
  },
  // They may be absent after a compaction.
  'watch.prevkv': {
    title: 'Previous values in watch events are correct',
    broken: 'Previous values in watch events were wrong',
    cases: 'previous',
  },
  'watch.is-create': {
    title: 'Watch events mark exactly the new keys as created',
    broken: 'Watch events marked the wrong keys as created',
    cases: 'puts',
  },
  'watch.ahead-of-read': {
    title: 'Reads are as recent as earlier watch events (advisory)',
    broken: 'Reads were older than earlier watch events',
    cases: 'operations',
  },
  // Measured from when the last acknowledged keep-alive was sent.
  'lease.no-early-expiry': {
    title: 'No lease expires early',
    broken: 'Leases expired early',
    cases: 'attached',
  },
  'lease.revoke-complete': {
    title: 'Revoking a lease ends it and deletes all its keys',
    broken: 'Revoked leases lived on or left keys behind',
    cases: 'revokes',
  },
  'lease.attach-valid': {
    title: 'Keys are attached only to live leases',
    broken: 'Keys were attached to dead leases',
    cases: 'attached',
  },
  'lease.eventual-expiry': {
    title: 'Leases expire after their last renewal (advisory)',
    broken: 'Leases did not expire',
    cases: 'lapsed',
  },
  // Unless the leader may have changed.
  'lease.time-to-live': {
    title: 'Leases are reported with the right remaining time and keys',
    broken: 'Leases were reported with the wrong remaining time or keys',
    cases: 'answers',
  },
  'compaction.monotone': {
    title: 'Compacted revisions are never served again',
    broken: 'Compacted revisions were served again',
    cases: 'reads',
  },
};

export function historyAssertion(name: PropertyName): Assertion {
  const { title } = historyChecks[name];
  const judge: Assertion['judge'] = (run, properties) =>
    conclude({ name, title }, findingsFor(name, run, properties));
  return signed({ name, title, options: {}, judge });
}

/**
 * Every release has it, in one of thousands of new watches, and clients must do without previous values after a
 * compaction anyway. docs/etcd-bugs.md explains it.
 */
const toleratedRace = 'previous-missing-at-start';

function findingsFor(
  name: PropertyName,
  run: RecordedRun,
  properties: readonly PropertyResult[] = propertiesOf(run),
): Findings {
  const { broken, cases } = historyChecks[name];
  const result = properties.find((each) => each.property === name);
  if (result === undefined) throw new Error(`The checker has no result for ${name}.`);
  const { counts } = result;
  if (result.state === 'not-exercised') return { skipped: result.reason, counts };
  if (result.state === 'unknown') return { gaps: [result.reason], counts };
  if (result.state === 'legal') {
    const unit: readonly [string, string?] = units[cases];
    return { held: `${amount(counts[cases] ?? 0, ...unit)} checked`, counts };
  }
  const { findings, rest, first } = result;
  const gaps = [result.reason];
  const all = [...findings, ...rest];
  const isTolerated = all.every(({ kind }) => kind === toleratedRace);
  if (result.advisory || isTolerated) {
    const why = isTolerated ? 'a known race in etcd' : 'which etcd allows';
    return { held: `Seen ${amount(all.length, 'time')}, ${why}: ${first.message}`, gaps, counts };
  }
  const { unknown, known } = sortedViolations(run, properties, findings, rest);
  const consequence = `${broken}, ${amount(all.length, 'time')}${unknown.length === 0 ? ' (a known bug of etcd)' : ''}`;
  return { violations: [...unknown, ...known], consequence, gaps, counts };
}

/** A known bug must not hide another one. `rest` has too many findings to list each. */
function sortedViolations(
  run: RecordedRun,
  properties: readonly PropertyResult[],
  findings: readonly HistoryFinding[],
  rest: readonly BareFinding[],
): { readonly unknown: readonly Violation[]; readonly known: readonly Violation[] } {
  const bugOf = knownBugsIn(
    run,
    properties.flatMap((each) =>
      each.state === 'illegal' ? [...each.findings, ...each.rest] : [],
    ),
  );
  const violationsWith = (isKnown: boolean): Violation[] => {
    const own = <T extends BareFinding>(some: readonly T[]): T[] =>
      some.filter((finding) => (bugOf(finding) !== undefined) === isKnown);
    const cause = (finding: BareFinding): string =>
      sentenceCase(bugOf(finding)?.text ?? finding.kind.replaceAll('-', ' '));
    const flawOf = (finding: BareFinding | undefined) => {
      const knownFlaw = finding && bugOf(finding)?.id;
      return knownFlaw === undefined ? {} : { knownFlaw };
    };
    return [
      ...own(findings).map((finding) => ({
        ...violationOf(finding, cause(finding)),
        ...flawOf(finding),
      })),
      ...[...Map.groupBy(own(rest), cause)].map(([name, alike]) => ({
        message: `${name}: ${alike.length} more`,
        ...flawOf(alike[0]),
      })),
    ];
  };
  return { unknown: violationsWith(false), known: violationsWith(true) };
}

/** Adds the time when it could first be noticed, for the time axis. */
function violationOf(
  { kind, message, operations, atMs }: HistoryFinding,
  cause: string,
): Violation {
  const noticed = { t: atMs, text: `${kind.replaceAll('-', ' ')} noticed` };
  return {
    message: `${cause}: ${message}`,
    operations: [...operations],
    ...(Number.isFinite(atMs) ? { moments: [noticed] } : {}),
  };
}
