import { existsSync, readdirSync } from 'node:fs';
import { DrillError } from '../lib/errors.ts';
import { type Plan, readPlan } from '../record/plan.ts';
import { judgeAccepted } from '../report/matrix/accepted.ts';
import { refuseComparison } from '../report/matrix/earlier-results.ts';
import { isSettled } from '../report/matrix/matrix.ts';
import { isFinished, readRuns } from '../report/matrix/results.ts';
import { acceptedBugs } from './accepted-bugs.ts';
import {
  cellDigests,
  refuseChanged,
  refuseEditedScenario,
  refuseOtherFlags,
  refuseOtherSide,
} from './cell-digests.ts';
import type { MatrixRequest } from './matrix-request.ts';
import { plannedRuns, readShard } from './planned-runs.ts';

export type MatrixWork = Awaited<ReturnType<typeof findWork>>;

/** The runs of all shards (`planned`), of this one (`own`), and those of them that have no result yet (`queue`). */
export async function findWork({ options, settled, compared, launcher }: MatrixRequest) {
  const { shard, shards } = readShard(options.shard);
  const before = options.resume === undefined ? undefined : resumable(options.resume);
  if (options.resume !== undefined && !compared)
    refuseComparison(options.resume, 'Resume it with `drill compare`.');
  const seed = before?.seed ?? settled.seed;
  const planned = plannedRuns({ ...settled, seed }, options.repeat ?? 1, shards);
  const accepted = options.accepted === undefined ? undefined : acceptedBugs(options.accepted);
  const { bugs } = judgeAccepted({ accepted });
  const earlier = options.resume === undefined ? [] : await readRuns([options.resume]);
  const done = earlier.filter(isFinished);
  refuseOtherFlags(settled.cells, done, launcher);
  const digests = await cellDigests(settled.cells, options.alerts);
  if (before) refuseChanged(before, done, digests);
  if (before) await refuseEditedScenario(settled.cells, done);
  if (before && compared) refuseOtherSide(before, settled.cells);
  const bySeed = Map.groupBy(earlier, ({ cell, json }) => `${cell} ${json.seed}`);
  const own = planned.filter((run) => run.shard === shard);
  const queue = own.filter(
    (run) => !isSettled(bySeed.get(`${run.settled.id} ${run.seed}`) ?? [], bugs),
  );
  const isResumed = before !== undefined;
  return { shard, shards, seed, planned, own, queue, done, digests, accepted, bugs, isResumed };
}

/** The plan in the folder of `--resume`; undefined if the folder is empty. */
function resumable(folder: string): Plan | undefined {
  if (!existsSync(folder)) throw new DrillError(`\`--resume ${folder}\`: there is no such folder.`);
  const plan = readPlan(folder);
  if (plan !== undefined || readdirSync(folder).length === 0) return plan;
  throw new DrillError(
    `\`--resume ${folder}\`: the folder has no \`plan.json\`. Name a \`matrix-…\` or \`compare-…\` folder.`,
  );
}
