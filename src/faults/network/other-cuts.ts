import type { Attempt } from './connections.ts';
import { sourcesCutByOthers } from './iptables-counters.ts';
import { type Link, connectAll, forEachMember, linksWith } from './member-links.ts';

const answersWithinMs = 3000;

/** The directions that a cut other than `id` severs now. Its rules may be the first to see their packets. */
export async function severedByOthers(id: string, links: readonly Link[]): Promise<Link[]> {
  const severed = await forEachMember(
    Map.groupBy(links, ({ to }) => to),
    async (to, incoming) => {
      const sources = await sourcesCutByOthers(to, id);
      return incoming.filter(({ from }) => sources.includes(from.address));
    },
  );
  return severed.flat();
}

/** The links on which another cut lets no connection succeed. Each link must come with its opposite. */
async function cutByOthers(id: string, links: readonly Link[]): Promise<Link[]> {
  const severed = await severedByOthers(id, links);
  return links.filter((link) => severed.some((other) => joinSameMembers(link, other)));
}

export type Reach = ReadonlyMap<Link, Attempt | 'cut'>;

/** Tries to connect over every link that no other cut severs. */
export async function tryLinks(id: string, links: readonly Link[], port: number): Promise<Reach> {
  const before = await cutByOthers(id, links);
  const rest = links.filter((link) => !before.includes(link));
  const attempts = await connectAll(rest, port, answersWithinMs);
  // A cut may have begun meanwhile.
  const since = linksWith(attempts, 'silent').length > 0 ? await cutByOthers(id, links) : [];
  return new Map(
    links.map((link) => {
      const attempt = attempts.get(link) ?? 'cut';
      return [link, attempt === 'silent' && since.includes(link) ? 'cut' : attempt];
    }),
  );
}

const joinSameMembers = (one: Link, { from, to }: Link): boolean =>
  [from, to].includes(one.from) && [from, to].includes(one.to);
