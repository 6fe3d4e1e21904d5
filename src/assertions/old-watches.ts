import { z } from 'zod';
import { firstRevision } from '../record/history/epoch.ts';
import { observed, type Observed, type RecordedRun } from '../record/journal/recorded-run.ts';
import { defineCheck, type Findings } from './assertion.ts';

const options = z.strictObject({ expected: z.enum(['told', 'silent']) });

/**
 * What happens to a watch that a client of the old cluster resumes after a restore (`old-watch`
 * observations). `told`, if the revision was bumped: it ends with etcd's error that its revision is
 * compacted, and the client reads everything again. `silent`, if it was not: etcd waits for the old revision
 * to come, and sends nothing while the new cluster is written to (etcd #16028). That is only shown, and
 * never fails.
 */
export const oldWatches = defineCheck(
  'old-watches',
  'Watches from before the restore end with an error',
  judge,
  options,
);

function judge(run: RecordedRun, { expected }: z.output<typeof options>): Findings {
  const looks = observed(run, 'old-watch').map(lookOf);
  const wrong = looks.filter((look) => (expected === 'told' ? !look.compacted : !look.silent));
  const lost = wrong.filter(({ endedBy }) => endedBy !== '' && !isOfEtcd(endedBy));
  const broken = wrong.filter((look) => !lost.includes(look));
  // The load compacts, too, but a client that reconnects at once is not saved by that.
  const byChance = looks.filter(({ t, compacted, startRevision }) => {
    const start = run.history.epochStarts?.findLast(({ startedMs }) => startedMs <= t);
    return (
      expected === 'told' &&
      compacted &&
      start !== undefined &&
      firstRevision(start) < startRevision
    );
  });
  const none = looks.length === 0 ? ['The run ended before an old watch was resumed'] : [];
  return {
    violations: expected === 'told' ? broken.map((look) => ({ message: tell(look) })) : [],
    gaps: [
      ...none,
      ...(expected === 'told' ? lost : wrong).map(tell),
      ...byChance.map(
        (look) => `${tell(look)}, but only because of a compaction after the restore`,
      ),
    ],
    counts: { watches: looks.length, silent: looks.filter(({ silent }) => silent).length },
    held: `${looks.map(tell).join('. ')}${expected === 'told' ? '' : `. ${remedy}`}`,
  };
}

const remedy = 'To end such watches, restore with `--bump-revision` and `--mark-compacted`';

interface Look extends Observed<'old-watch'> {
  readonly compacted: boolean;
  readonly silent: boolean;
}

const lookOf = (watch: Observed<'old-watch'>): Look => ({
  ...watch,
  compacted: /required revision has been compacted/.test(watch.endedBy),
  silent: watch.endedBy === '' && watch.seenRevision === 0,
});

/** Whether etcd itself ended the watch, and not a lost connection. */
const isOfEtcd = (endedBy: string): boolean =>
  /^(etcdserver|mvcc): |^canceled by etcd$/.test(endedBy);

function tell({ member, startRevision, endedBy, silent, ...revisions }: Look): string {
  const watch = `Old watch on ${member} (from revision ${startRevision})`;
  if (endedBy !== '') return `${watch} ended with "${endedBy}"`;
  const meanwhile = `while the restored cluster went from revision ${revisions.fromRevision} to ${revisions.toRevision}`;
  return silent
    ? `${watch} got no event ${meanwhile}`
    : `${watch} got events and no error ${meanwhile}`;
}
