import { ifForUser } from '../../../lib/errors.ts';
import { requireIntact } from '../../take/verify-backup.ts';
import {
  type Base,
  type Catalog,
  type Chain,
  filesAfter,
  type LinkedFile,
} from '../files/chains.ts';
import type { Position } from '../files/header.ts';
import { readToEnd } from '../files/read-changes.ts';
import { type DatedDeletion, deletionFinder } from './deletions.ts';
import { whyNoBase } from './find-moment.ts';
import { positionOfBase, sinceMsOf } from './spans.ts';

/** Every revision between two places can be restored. */
export interface Restorable {
  /** Why it does not continue the span before it. */
  readonly gap: Chain['gap'];
  readonly from: Position;
  readonly to: Position;
  readonly deletions: readonly DatedDeletion[];
}

export interface VerifiedChanges {
  /** Oldest first. */
  readonly spans: readonly Restorable[];
  /** A sentence for each file that is damaged or missing. */
  readonly problems: readonly string[];
}

/** Reads every file of changes, and every full backup that they follow. */
export async function verifyChanges(catalog: Catalog): Promise<VerifiedChanges> {
  const problems = catalog.unreadable.map(({ problem }) => problem);
  const spans: Restorable[] = [];
  for (const chain of catalog.chains) {
    const bases: Base[] = [];
    for (const base of chain.bases)
      await requireIntact(base.path).then(
        () => bases.push(base),
        (error: unknown) => problems.push(ifForUser(error).message),
      );
    if (isCutOff(chain, catalog)) problems.push(whyNoBase(chain, catalog));
    spans.push(...spansOf({ ...chain, bases }, problems));
  }
  return { spans, problems: [...new Set(problems)] };
}

/** Rotation removes files only up to a full backup, and the oldest ones may have been removed by hand. */
function isCutOff(chain: Chain, { chains }: Catalog): boolean {
  const [base] = chain.bases;
  if (base === undefined) return chain !== chains[0] || chain === chains.at(-1);
  const needed = filesAfter(chain, base.manifest.revision - 1)[0];
  const isOrphaned = chain.files.indexOf(needed) > 0 && base.since > 1;
  return chain.gap === 'missing-files' && chain !== chains[0] && isOrphaned;
}

/** After damage, the next full backup begins another span. */
function spansOf(chain: Chain, problems: string[]): Restorable[] {
  const spans: Restorable[] = [];
  let damaged: LinkedFile | undefined;
  for (const base of chain.bases) {
    const { revision } = base.manifest;
    if (spans.length > 0 && (damaged?.last ?? Infinity) > revision) continue;
    const files = filesAfter(chain, revision);
    const deletions = deletionFinder();
    const { end, damage } = readToEnd(files, (step) => {
      if (step.revision > revision) deletions.visit(step);
    });
    const from = { ...positionOfBase(base), seenMs: sinceMsOf(chain, base) };
    const gap = spans.length === 0 ? chain.gap : 'damaged';
    spans.push({
      gap,
      from,
      to: end.revision < revision ? from : end,
      deletions: deletions.largest(),
    });
    damaged = files.find(({ path }) => path === damage?.path);
    if (damage) problems.push(damage.message);
  }
  return spans;
}
