import { basename } from 'node:path';
import { byStart } from '../../facts/span.ts';
import type { Identity } from '../events.ts';
import { type Logs, type MemberLog, memberLog, type Piece } from '../logs.ts';
import type { ReadSource, Stretch } from './read-source.ts';
import type { Track } from './track.ts';

/** Who logged the lines without an id in a file that mixes members without a prefix. */
export const unknownMember = 'an unknown member';

/** Lines from one file. */
interface Part extends Pick<Track, 'events' | 'activity'> {
  readonly source: string;
  /** False if any of several members may have logged them. */
  readonly isOwn: boolean;
  readonly hasInfo: boolean;
}

interface Gathered {
  readonly origin: string;
  readonly parts: Part[];
  readonly identities: Identity[];
  reachesMs: number;
}

/** Assigns every line to a member. Logs in which no line has an id count as a member for each origin. */
export function gatherLogs(sources: readonly ReadSource[]): Logs {
  const all = sources.flatMap(({ name: source, stretches, reachesMs = 0 }) =>
    stretches.filter(({ isCopy }) => !isCopy).map((stretch) => ({ ...stretch, source, reachesMs })),
  );
  const ownerOf = owners(all);
  const gathered = new Map<string, Gathered>();
  function gather(id: string, origin: string): Gathered {
    const member = gathered.get(id) ?? { origin, parts: [], identities: [], reachesMs: 0 };
    gathered.set(id, member);
    return member;
  }
  for (const stretch of all) {
    const { origin, tracks, identities, source, hasInfo, reachesMs } = stretch;
    const partOf = ({ events, activity }: Track, isOwn: boolean): Part => {
      return { events, activity, source, isOwn, hasInfo };
    };
    const ids = idsOf(stretch);
    if (ids.length > 1) {
      const shared = tracks.get('');
      // Any of them may have logged such a line, so none of them counts as silent then.
      const activity = shared ? [{ ...partOf(shared, false), events: [] }] : [];
      for (const [id, track] of tracks)
        if (id === '') gather(unknownMember, unknownMember).parts.push(partOf(track, false));
        else gather(id, id).parts.push(partOf(track, true), ...activity);
      continue;
    }
    const member = gather(ownerOf(stretch), origin);
    for (const track of tracks.values()) member.parts.push(partOf(track, true));
    for (const identity of identities) member.identities.push(identity);
    member.reachesMs = Math.max(member.reachesMs, reachesMs);
  }
  const identities = all.flatMap((stretch) => stretch.identities);
  const urls = new Map<string, string>();
  for (const { peer } of identities)
    if (peer) urls.set(peer.id, peer.url || (urls.get(peer.id) ?? ''));
  const names = namesByUrl(identities);
  const listedName = (id: string): string | undefined => names.get(urls.get(id) ?? '');
  const origins = [...gathered.values()].map(({ origin }) => origin);
  const shortName = (origin: string): string =>
    origins.some((other) => other !== origin && basename(other) === basename(origin))
      ? origin
      : basename(origin);
  const members = [...gathered]
    .filter(([, { parts }]) => parts.some(({ activity }) => activity.length > 0))
    .map(([id, member]) =>
      logOf(id, member, nameIn(member) ?? listedName(id) ?? shortName(member.origin)),
    )
    .toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  return {
    members,
    urls,
    nameOf: (id) => members.find((member) => member.id === id)?.name ?? listedName(id) ?? id,
  };
}

const idsOf = ({ tracks }: Stretch): string[] => [...tracks.keys()].filter((id) => id !== '');

function nameIn({ identities }: Pick<Stretch, 'identities'>): string | undefined {
  const name = identities.findLast((identity) => identity.name)?.name;
  return name && asUtf8(name);
}

/** Logs are read as Latin-1. */
const asUtf8 = (text: string): string => Buffer.from(text, 'latin1').toString();

/** A start that fails logs a name but no id. Lines with neither are of the member that their origin had last, or has next. */
function owners(all: readonly Stretch[]): (stretch: Stretch) => string {
  const byName = new Map<string | undefined, string>();
  const byOrigin = new Map<string, string>();
  function remember(stretch: Stretch): void {
    const [id, another] = idsOf(stretch);
    if (id === undefined || another !== undefined) return;
    byOrigin.set(stretch.origin, id);
    if (nameIn(stretch) !== undefined) byName.set(nameIn(stretch), id);
  }
  all.toReversed().forEach(remember);
  return (stretch) => {
    remember(stretch);
    const { origin } = stretch;
    return idsOf(stretch)[0] ?? byName.get(nameIn(stretch)) ?? byOrigin.get(origin) ?? origin;
  };
}

function namesByUrl(identities: readonly Identity[]): Map<string, string> {
  const lists = new Set(identities.flatMap(({ initialCluster }) => initialCluster || []));
  const pairs = [...lists].flatMap((list) => list.split(',')).map((pair) => pair.split('='));
  return new Map(pairs.map(([name = '', url = '?']) => [url, asUtf8(name)]));
}

function logOf(id: string, gathered: Gathered, name: string): MemberLog {
  const { parts, identities, reachesMs } = gathered;
  const own = parts.filter(({ isOwn }) => isOwn);
  const activity = activityOf(parts);
  return memberLog({
    id,
    name,
    versions: [...new Set(identities.flatMap(({ version }) => version || []))],
    electionMs: identities.findLast(({ electionMs }) => electionMs)?.electionMs,
    reachesMs,
    events: parts.flatMap(({ events }) => events),
    activity,
    ownActivity: own.length === parts.length ? activity : activityOf(own),
    pieces: piecesOf(parts),
    hasInfo: parts.some(({ hasInfo }) => hasInfo),
  });
}

function activityOf(parts: readonly Part[]): Float64Array {
  const activity = new Float64Array(parts.reduce((sum, part) => sum + part.activity.length, 0));
  let filled = 0;
  for (const part of parts) {
    activity.set(part.activity, filled);
    filled += part.activity.length;
  }
  return activity.toSorted();
}

function piecesOf(parts: readonly Part[]): Piece[] {
  const pieces = new Map<string, Piece>();
  for (const { source, activity } of parts) {
    if (activity.length === 0) continue;
    const known = pieces.get(source);
    const startMs = activity.reduce((a, b) => Math.min(a, b), known?.startMs ?? Infinity);
    const endMs = activity.reduce((a, b) => Math.max(a, b), known?.endMs ?? -Infinity);
    pieces.set(source, { source, startMs, endMs });
  }
  return [...pieces.values()].toSorted(byStart);
}
