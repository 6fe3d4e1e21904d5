import { resolve } from 'node:path';
import { binariesIn, contentDigest } from '../docker/images/from-directory.ts';
import { DrillError } from '../lib/errors.ts';
import type { Plan } from '../record/plan.ts';
import { type RunResult, sourceOf } from '../report/matrix/results.ts';
import { withImports } from '../run/import-file.ts';
import { builtInNames } from '../run/load-scenarios.ts';
import type { DrillRun } from '../run/drill-run.ts';
import type { SettledCell } from '../run/settled-run.ts';
import type { Launcher } from './matrix-request.ts';

/** By cell: what its id does not tell, namely the content of its scenario, with its imports, of alert rules and of local binaries. */
export type CellDigests = ReadonlyMap<string, string | undefined>;

export async function cellDigests(
  cells: readonly SettledCell[],
  alerts: string | undefined,
): Promise<CellDigests> {
  const digests = new Map<string, string | undefined>();
  for (const { id, cell, etcd, later } of cells) {
    const files = [
      ...(cell.source === cell.drill ? [] : withImports(cell.source)),
      ...(alerts === undefined ? [] : [alerts]),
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
    throw cannotResume(
      changed.id,
      'its scenario, an imported file, the alert rules or the etcd binaries',
    );
}

/** The runs of a scenario count in the result even if other cells of it are named now. */
export async function refuseEditedScenario(
  cells: readonly SettledCell[],
  done: readonly RunResult[],
): Promise<void> {
  for (const { cell } of cells.filter((each) => each.cell.source !== each.cell.drill)) {
    const digest = await contentDigest(withImports(cell.source));
    const old = done.find(
      (run) =>
        resolve(sourceOf(run) ?? '') === resolve(cell.source) &&
        (run.json.scenarioSha256 ?? digest) !== digest,
    );
    if (old) throw cannotResume(old.cell, 'its scenario or an imported file');
  }
}

/** Flags that change what is tested must be as in the recorded commands. A scenario file may have the name of a built-in drill. */
export function refuseOtherFlags(
  cells: readonly SettledCell[],
  done: readonly RunResult[],
  launcher: Launcher,
): void {
  const isBuiltIn = (source = ''): boolean => builtInNames().includes(source);
  for (const { id, cell } of cells)
    for (const run of done.filter((each) => each.cell === id)) {
      const changed = launcher.changedFlag(run.json.command);
      if (changed) throw cannotResume(id, `\`--${changed}\``);
      if (isBuiltIn(sourceOf(run)) !== isBuiltIn(cell.source))
        throw cannotResume(id, 'its scenario');
    }
}

/** With earlier runs of one side and new ones of the other, a machine that got slower would look like a regression. */
export function refuseOtherSide(before: Plan, cells: readonly SettledCell[]): void {
  const added = cells.find(({ id }) => before.cells.every((old) => old.id !== id));
  const isReplaced = before.cells.some((old) => cells.every(({ id }) => id !== old.id));
  if (added && isReplaced) throw cannotResume(added.id, 'what is compared');
  // A plan lists each cell of the baseline just before that of the candidate.
  const [baseline = -1, candidate = -1] = cells.map(({ id }) =>
    before.cells.findIndex((old) => old.id === id),
  );
  if (cells[0] && candidate >= 0 && candidate < baseline)
    throw cannotResume(cells[0].id, 'which side is the baseline');
}

/** A tag may have moved to another image. `imagesOf` needs Docker, so it is called only for cells with a tag. */
export async function refuseRetagged(
  cells: readonly SettledCell[],
  done: readonly RunResult[],
  imagesOf: (cell: SettledCell) => Promise<DrillRun['images'] | undefined>,
): Promise<void> {
  for (const settled of cells) {
    const { id, etcd, later } = settled;
    const ran = done.filter(({ cell, json }) => cell === id && json.members.length > 0);
    const hasTag = etcd.some((each) => each?.startsWith('registry:') && !each.includes('@'));
    if (!hasTag || later.length > 0 || ran.length === 0) continue;
    const moved = (await imagesOf(settled))?.find(
      ({ source, reference }) =>
        source.startsWith('registry:') &&
        ran.some(({ json }) => json.members.every(({ image }) => image !== reference)),
    );
    if (moved) throw cannotResume(id, `the image ${moved.source}`);
  }
}

const cannotResume = (id: string, what: string): DrillError =>
  new DrillError(
    `Cannot resume \`${id}\`: ${what} changed since the earlier runs. Run the command without \`--resume\`.`,
  );
