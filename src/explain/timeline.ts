import { byStart, lengthOf, type Span } from '../facts/span.ts';
import { formatDuration } from '../lib/duration.ts';
import { defragmentationsOf } from './causes/defragmentation.ts';
import type { LogEvent } from './events.ts';
import type { Facts } from './facts.ts';
import type { End } from './facts/ends.ts';
import type { MemberLog } from './logs.ts';
import { bursts } from './span-index.ts';

/** Something that happened, whether or not it was an incident. */
export interface Happening extends Span {
  readonly kind:
    | 'start'
    | 'down'
    | 'leader'
    | 'no-leader'
    | 'lost-link'
    | 'membership'
    | 'version'
    | 'alarm'
    | 'compaction'
    | 'defragmentation';
  /** A name. Null for the whole cluster. */
  readonly member: string | null;
  readonly text: string;
}

const happening = (
  kind: Happening['kind'],
  { startMs, endMs }: Span,
  member: string | null,
  text: string,
): Happening => ({ kind, startMs, endMs, member, text });

const endings: Record<End['how'], string> = {
  signal: 'was stopped by a signal',
  fatal: 'exited with a fatal error',
  'out-of-memory': 'ran out of memory',
  abrupt: 'crashed or was killed',
  unknown: 'went down',
};

export function timelineOf(facts: Facts): Happening[] {
  const { nameOf } = facts;
  const of = (kind: Happening['kind'], span: Span, id: string, text: string): Happening =>
    happening(kind, span, nameOf(id), `${nameOf(id)} ${text}`);
  return [
    ...facts.members.flatMap((log) => [
      ...log
        .find('start')
        .map((start) => of('start', start, log.id, `started with etcd ${start.version}`)),
      ...defragmentationsOf(log).map((span) =>
        of(
          'defragmentation',
          span,
          log.id,
          `was defragmented for ${formatDuration(lengthOf(span))}`,
        ),
      ),
    ]),
    ...facts.ends.map((end) => of('down', end, end.member, endings[end.how])),
    ...facts.leaderless
      .filter((wait) => lengthOf(wait) >= 1000)
      .map((wait) =>
        of('no-leader', wait, wait.log.id, `knew no leader for ${formatDuration(lengthOf(wait))}`),
      ),
    ...facts.outages.map((outage) =>
      of('lost-link', outage, outage.peer, `was not reached by ${nameOf(outage.member)}`),
    ),
    ...leaderships(facts),
    ...ofCluster(facts),
  ].toSorted(byStart);
}

/** Each lasts until the cluster lost that leader, or until the logs end. */
function leaderships({ elections, members, nameOf }: Facts): Happening[] {
  const lastMs = Math.max(...members.map(({ endMs }) => endMs));
  return elections.flatMap((election, index) => {
    const { leader, former, term, endMs: startMs, isPlanned } = election;
    const without =
      former && !isPlanned
        ? [
            happening(
              'no-leader',
              election,
              null,
              `No leader for ${formatDuration(lengthOf(election))}`,
            ),
          ]
        : [];
    if (leader === undefined) return without;
    const endMs = Math.max(startMs, elections[index + 1]?.startMs ?? lastMs);
    const text = `${nameOf(leader)} ${isPlanned ? 'was handed the leadership' : 'was the leader'} in term ${term}`;
    return [...without, happening('leader', { startMs, endMs }, nameOf(leader), text)];
  });
}

/** Every member logs these, and they are told once. */
function ofCluster({ members, nameOf }: Facts): Happening[] {
  const all = members.flatMap((log) =>
    withoutReplays(log).flatMap((event) => {
      switch (event.kind) {
        case 'membership':
          return happening('membership', event, null, `${nameOf(event.peer)} was ${event.change}`);
        case 'cluster-version':
          return happening(
            'version',
            event,
            null,
            `The version of the cluster became ${event.version}`,
          );
        case 'alarm':
          return happening('alarm', event, null, `The alarm ${event.alarm} was raised`);
        case 'compacted':
          return happening('compaction', event, null, 'Old revisions were compacted');
        default:
          return [];
      }
    }),
  );
  return [...Map.groupBy(all, ({ text }) => text).values()].flatMap((same) =>
    bursts(same, 10_000).map(({ parts }) => parts[0]),
  );
}

/** A member that starts applies old changes again, and logs them as if they were new. */
function withoutReplays({ events }: MemberLog): LogEvent[] {
  let isStarting = false;
  return events.filter(({ kind }) => {
    if (kind === 'start' || kind === 'ready') isStarting = kind === 'start';
    return !isStarting;
  });
}
