import { bytes } from '../lib/format.ts';
import { listed } from '../lib/listed.ts';
import { type Answering, answering } from './members.ts';
import type { ClusterState } from './state.ts';

/** The copy grows in steps of this size. */
const reserveBytes = 16 * 1024 ** 2;

/**
 * How much room a defragmentation needs, and whether the disks have it, as a sentence without a full stop. etcd copies the
 * data in use to a second file, and may crash and leave its disk full if that does not fit.
 */
export function roomToDefragment(state: Pick<ClusterState, 'members'>): {
  readonly isLacking: boolean;
  readonly text: string;
} {
  const members = answering(state);
  const size = members.length === 0 ? 'the database' : bytes(Math.max(...members.map(inUse)));
  const needs = `A defragmentation needs room for a copy of ${size} on the disk of each member`;
  const lacking = members.flatMap((member) => {
    const free = member.machine.value?.freeBytes ?? Infinity;
    return free < inUse(member) + reserveBytes ? `${member.name} has only ${bytes(free)}` : [];
  });
  if (lacking.length > 0)
    return { isLacking: true, text: `${needs}, and a reserve, but ${listed(lacking)} free` };
  const isKnown =
    members.length > 0 && members.every(({ machine }) => machine.value?.freeBytes !== undefined);
  return {
    isLacking: false,
    text: isKnown
      ? `${needs}, which is there`
      : `${needs}, or etcd crashes: check that with \`df\``,
  };
}

const inUse = ({ inUseBytes, dbSizeBytes }: Answering): number => inUseBytes ?? dbSizeBytes;
