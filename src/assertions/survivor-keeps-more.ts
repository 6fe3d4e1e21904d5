import { mayHaveUndoneMore, undoneWrites } from '../facts/objects.ts';
import { lengthOf } from '../facts/span.ts';
import { formatDuration } from '../lib/duration.ts';
import { amount } from '../lib/format.ts';
import type { EpochStart } from '../record/history/epoch.ts';
import { epochsOf } from '../record/history/epochs.ts';
import type { RecordedRun } from '../record/journal/recorded-run.ts';
import type { Measurement } from '../record/verdict.ts';
import { defineCheck, type Findings, measurement } from './assertion.ts';
import { isAbandoned, rpoMs } from './evidence/left-behind.ts';
import { startsForObjects } from './evidence/reused-revisions.ts';
import { surveyWrites } from './evidence/survey-writes.ts';

/** After a lost quorum, a new cluster forced from a survivor loses fewer acknowledged writes than a restored backup. */
export const survivorKeepsMore = defineCheck(
  'survivor-keeps-more',
  'A surviving member keeps more data than the backup',
  judge,
);

function judge(run: RecordedRun): Findings {
  // Then what the backup lacks cannot be told from what the survivor lacked.
  if (epochsOf(run.history).some(isAbandoned))
    return {
      gaps: ['The backup is older than an earlier recovery. Take a new one between the recoveries'],
    };
  const starts = startsForObjects(run);
  const ways = epochsOf(run.history).flatMap((epoch): Way[] => {
    const { next, number } = epoch;
    if (next === undefined || next.unknownBecause !== undefined) return [];
    const { behind } = surveyWrites(epoch);
    const { writes, longest } = undoneWrites(run, starts.slice(0, number), number);
    const lostMs = Math.max(rpoMs(behind), longest ? lengthOf(longest) : 0);
    return [{ kind: next.kind, writes: behind.writes + writes, lostMs }];
  });
  const forced = worst(ways, 'force-new-cluster');
  const restored = worst(ways, 'restore');
  if (forced === undefined || restored === undefined) {
    const missing = forced === undefined ? 'No new cluster was forced' : 'No backup was restored';
    return { gaps: [`${missing}, so there is nothing to compare`] };
  }
  const uncounted = mayHaveUndoneMore(run) ? '. Deletions of objects are not counted' : '';
  const told = `Lost with \`--force-new-cluster\`: ${lost(forced)}; with the backup: ${lost(restored)}${uncounted}`;
  return {
    violations:
      forced.writes === 0 || forced.writes < restored.writes
        ? []
        : [`${told}. The survivor was no better than the backup`],
    gaps: [restored.writes === 0 && `${told}. The backup was already complete`],
    counts: { forced: forced.writes, restored: restored.writes },
    measurements: [...measured('forced', forced), ...measured('restored', restored)],
    held: told,
  };
}

interface Way {
  readonly kind: EpochStart['kind'];
  /** Of clients and of Kubernetes. */
  readonly writes: number;
  readonly lostMs: number;
}

/** For each kind of recovery, the one that lost most. */
function worst(ways: readonly Way[], wanted: Way['kind']): Way | undefined {
  return ways.filter(({ kind }) => kind === wanted).toSorted((a, b) => b.writes - a.writes)[0];
}

function lost({ writes, lostMs }: Way): string {
  if (writes === 0) return 'nothing';
  return `${amount(writes, 'write')} (last ${formatDuration(lostMs)})`;
}

function measured(way: 'forced' | 'restored', { writes, lostMs }: Way): Measurement[] {
  const label = way === 'forced' ? 'RPO of --force-new-cluster' : 'RPO of the backup';
  return [
    measurement(`rpo.${way}.writes`, label, writes, 'count'),
    measurement(`rpo.${way}.time`, label, lostMs),
  ];
}
