import { strandedMembers } from '../../diagnosis/data/unserved.ts';
import { readDisks } from '../disks/read-disks.ts';
import type { Copied } from './copy-cluster.ts';
import { judge } from './judge/judge.ts';
import type { Examined } from './rescue.ts';

/** If the best log began on empty disks, the data may be elsewhere. Looks for it as `diagnose` does, and judges again. */
export async function consultDisks(
  examined: Examined,
  copies: readonly Copied[],
  warn: (message: string) => void,
): Promise<Examined> {
  const { logsBegin, standings } = examined.judgement;
  if (logsBegin?.origin !== 'empty') return examined;
  const reached = copies.filter(({ state }) => state !== 'unreachable');
  const read = await readDisks(
    reached.map(({ name, place }) => ({ place, serves: standings.get(name) !== 'other-history' })),
  );
  // Members may share a name, but their copies do not.
  const disks = read.map((disk, at) => ({ ...disk, name: reached[at]?.name ?? disk.name }));
  for (const { name, folders } of disks)
    if (folders.unseen)
      warn(`drill could not look for older data beside that of ${name}: ${folders.unseen}`);
  const stranded = strandedMembers(disks).map(({ name }) => name);
  const judgement = stranded.length > 0 ? judge({ ...examined, stranded }) : examined.judgement;
  return { ...examined, disks, judgement };
}
