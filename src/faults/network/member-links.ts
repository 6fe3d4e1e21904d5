import type { FaultTarget } from '../../cluster/fault.ts';
import { type Attempt, connect } from './connections.ts';

/** One direction between two members. */
export interface Link<M = FaultTarget> {
  readonly from: M;
  readonly to: M;
}

export const linksBetween = <M>(from: readonly M[], to: readonly M[]): Link<M>[] =>
  from.flatMap((a) => to.filter((b) => b !== a).map((b) => ({ from: a, to: b })));

export const isDown = ({ state = '' }: FaultTarget): boolean =>
  ['killed', 'stopped', 'exited'].includes(state);

/** Acts on each member of a grouping, all at the same time. */
export const forEachMember = <T, L extends Link>(
  groups: ReadonlyMap<FaultTarget, readonly L[]>,
  act: (member: FaultTarget, links: readonly L[]) => Promise<T>,
): Promise<T[]> => Promise.all([...groups].map(([member, links]) => act(member, links)));

/** Tries to connect over every link at the same time. */
export async function connectAll(
  links: readonly Link[],
  port: number,
  withinMs: number,
): Promise<Map<Link, Attempt>> {
  const senders = Map.groupBy(links, ({ from }) => from);
  const attempts = await forEachMember(senders, async (from, outgoing) => {
    const addresses = outgoing.map(({ to }) => to.address);
    const results = await connect(from, addresses, port, withinMs);
    return outgoing.map((link): [Link, Attempt] => [
      link,
      results.get(link.to.address) ?? 'silent',
    ]);
  });
  return new Map(attempts.flat());
}

export const linksWith = <R>(attempts: ReadonlyMap<Link, R>, ...results: NoInfer<R>[]): Link[] =>
  [...attempts].filter(([, attempt]) => results.includes(attempt)).map(([link]) => link);
