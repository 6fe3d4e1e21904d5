import { listedAs } from './commands.ts';
import type { ClusterState, MemberState } from './state.ts';

/** What other members have of it: its address may lead only them to it. */
export function linkTo(state: ClusterState, name: string): 'heard' | 'connected' | undefined {
  const id = listedAs(state, name)?.id;
  if (id === undefined) return undefined;
  if (state.members.some(({ peers = [] }) => peers.includes(id))) return 'heard';
  return state.members.some(({ connected = [] }) => connected.includes(id))
    ? 'connected'
    : undefined;
}

/** Only the metrics of a member tell whom it hears. Without them, a silent member may just be out of reach. */
export const hidesPeers = ({ members, listed }: ClusterState): boolean =>
  listed !== undefined &&
  members.every(
    ({ reaches, compactedAtMs, peers = [] }) =>
      (reaches ?? compactedAtMs ?? peers[0]) === undefined,
  );

/** Members that run, or may run, but of which drill has read nothing. */
export const unreached = (state: ClusterState): MemberState[] =>
  state.members.filter(
    ({ id, name }) => id === undefined && (hidesPeers(state) || linkTo(state, name) !== undefined),
  );
