import { binariesIn, contentDigest } from '../../docker/images/from-directory.ts';
import { DrillError } from '../../lib/errors.ts';
import type { Plan } from '../../record/plan.ts';
import type { RunResult } from '../../report/matrix/results.ts';
import type { SettledCell } from '../settle-run.ts';

/** By cell: what its id does not tell, namely the content of its scenario file and of local binaries. */
export type CellDigests = ReadonlyMap<string, string | undefined>;

export async function cellDigests(cells: readonly SettledCell[]): Promise<CellDigests> {
  const digests = new Map<string, string | undefined>();
  for (const { id, cell, etcd, later } of cells) {
    const files = [
      ...(cell.source === cell.drill ? [] : [cell.source]),
      ...[...new Set([...etcd, ...later])].flatMap((each) =>
        each?.startsWith('dir:') ? binariesIn(each.slice('dir:'.length)) : [],
      ),
    ];
    // The run itself reports a file that cannot be read.
    if (files.length > 0) digests.set(id, await contentDigest(files).catch(() => undefined));
  }
  return digests;
}

/** Results of other binaries or another scenario say nothing about these. */
export function refuseChanged(before: Plan, done: readonly RunResult[], now: CellDigests): void {
  const changed = before.cells.find(
    ({ id, digest }) =>
      digest !== undefined &&
      (now.get(id) ?? digest) !== digest &&
      done.some(({ cell }) => cell === id),
  );
  if (changed)
    throw new DrillError(
      `Cannot resume \`${changed.id}\`: its scenario file or etcd binaries changed since the earlier runs. Run the command without \`--resume\`.`,
    );
}
