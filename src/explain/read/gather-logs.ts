import { basename } from 'node:path';
import type { Identity } from '../events.ts';
import { type Logs, type MemberLog, memberLog } from '../logs.ts';
import type { ReadSource, Stretch } from './read-source.ts';
import type { Track } from './track.ts';

/** Who logged the lines without an id in a file that mixes members without a prefix. */
export const unknownMember = 'an unknown member';

interface Gathered {
  readonly origin: string;
  readonly tracks: Track[];
  readonly identities: Identity[];
  reachesMs: number;
}

/** Assigns every line to a member. Logs in which no line has an id count as a member for each origin. */
export function gatherLogs(sources: readonly ReadSource[]): Logs {
  const all = sources.flatMap(({ stretches, reachesMs = 0 }) =>
    stretches.filter(({ isCopy }) => !isCopy).map((stretch) => ({ ...stretch, reachesMs })),
  );
  const ownerOf = owners(all);
  const gathered = new Map<string, Gathered>();
  function gather(id: string, origin: string): Gathered {
    const member = gathered.get(id) ?? { origin, tracks: [], identities: [], reachesMs: 0 };
    gathered.set(id, member);
    return member;
  }
  for (const stretch of all) {
    const { origin, tracks, identities, reachesMs } = stretch;
    const ids = idsOf(stretch);
    if (ids.length > 1) {
      const shared = tracks.get('');
      // Any of them may have logged such a line, so none of them counts as silent then.
      const activity = shared ? [{ ...shared, events: [] }] : [];
      for (const [id, track] of tracks)
        if (id === '') gather(unknownMember, unknownMember).tracks.push(track);
        else gather(id, id).tracks.push(track, ...activity);
      continue;
    }
    const member = gather(ownerOf(stretch), origin);
    member.tracks.push(...tracks.values());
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
    .filter(([, { tracks }]) => tracks.some(({ activity }) => activity.length > 0))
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
  const { tracks, identities, reachesMs } = gathered;
  const activity = new Float64Array(tracks.reduce((sum, track) => sum + track.activity.length, 0));
  let filled = 0;
  for (const track of tracks) {
    activity.set(track.activity, filled);
    filled += track.activity.length;
  }
  return memberLog({
    id,
    name,
    versions: [...new Set(identities.flatMap(({ version }) => version || []))],
    electionMs: identities.findLast(({ electionMs }) => electionMs)?.electionMs,
    reachesMs,
    events: tracks.flatMap(({ events }) => events),
    activity: activity.toSorted(),
  });
}
