import { recordOf } from '../../compare/key-record.ts';
import { type Fingerprint, FingerprintSum } from '../../snapshot/fingerprints.ts';
import { type Chain, filesAfter } from '../files/chains.ts';
import { leasesIn } from '../files/events.ts';
import { DamagedChanges, readToEnd, type Step, stepsIn } from '../files/read-changes.ts';
import { type DatedDeletion, deletionFinder } from './deletions.ts';

/** Revisions that one start of etcd applies. */
export interface Round {
  readonly after: number;
  last: number;
  readonly leases: Set<bigint>;
  sizeBytes: number;
}

/** What the changes between two revisions contain. */
export interface Survey {
  readonly rounds: readonly Round[];
  /** See `Block`. A lease is missing if etcd never told. */
  readonly timesToLive: ReadonlyMap<bigint, number>;
  /** Of the keys that the changes leave, as the cluster had them. */
  readonly written: FingerprintSum;
  readonly deletions: readonly DatedDeletion[];
}

/** etcd holds the whole log of a round in memory. */
const usualRoundBytes = 256 << 20;
const bytesPerEvent = 200;

/** Reads the revisions after `after` up to `last`. Throws `DamagedChanges`. */
export function surveyChanges(
  chain: Chain,
  { after, last }: Pick<Round, 'after' | 'last'>,
  roundBytes = usualRoundBytes,
): Survey {
  const rounds: Round[] = [];
  const records = new Map<string, Fingerprint>();
  const deletions = deletionFinder();
  for (const step of revisionsBetween(chain, after, last)) {
    const { revision, events } = step;
    let round = rounds.at(-1);
    if (round === undefined || round.sizeBytes >= roundBytes)
      rounds.push(
        (round = { after: revision - 1, last: revision, leases: new Set(), sizeBytes: 0 }),
      );
    round.last = revision;
    for (const id of leasesIn(events)) round.leases.add(id);
    for (const { isPut, kv } of events) {
      round.sizeBytes += bytesPerEvent + kv.key.length + kv.value.length;
      if (isPut) records.set(kv.key.toString('latin1'), recordOf(kv));
      else records.delete(kv.key.toString('latin1'));
    }
    deletions.visit(step);
  }
  const written = new FingerprintSum();
  for (const record of records.values()) written.add(record);
  const hasLeases = rounds.some(({ leases }) => leases.size > 0);
  const timesToLive = hasLeases ? readTimesToLive(chain, after, last) : new Map();
  return { rounds, timesToLive, written, deletions: deletions.largest() };
}

/** Each revision after `after` up to `last`, once. Throws `DamagedChanges`. */
export function* revisionsBetween(
  chain: Chain,
  after: number,
  last: number,
): Generator<Step, void> {
  if (after >= last) return;
  const files = filesAfter(chain, after);
  let reached: Step | undefined;
  for (reached of stepsIn(files)) {
    if (reached.events.length === 0 || reached.revision <= after) continue;
    yield reached;
    if (reached.revision === last) return;
  }
  if (reached === undefined) throw new Error('a file of changes had no beginning');
  throw new DamagedChanges((files.at(-1) ?? files[0]).path, 'it has become shorter', reached);
}

/** An answer of etcd comes after the key, so it may be in the next file. Damage there only leaves a lease unknown. */
function readTimesToLive(chain: Chain, after: number, last: number): Map<bigint, number> {
  const [first, ...later] = filesAfter(chain, after);
  const beyond = later.findIndex(({ header }) => header.revision >= last);
  const found = new Map<bigint, number>();
  readToEnd([first, ...later.slice(0, beyond === -1 ? undefined : beyond + 1)], ({ leases }) => {
    for (const [id, seconds] of leases ?? []) if (!found.get(id)) found.set(id, seconds);
  });
  return found;
}
