import { closeSync, openSync } from 'node:fs';
import { eventIn, type SentEvent } from '../../../etcd/watch-events.ts';
import { codeOf, DrillError, explained } from '../../../lib/errors.ts';
import { count } from '../../../lib/format.ts';
import { type Block, decodeBlock } from './block.ts';
import { type Chain, type Files, lastFileOf, type LinkedFile } from './chains.ts';
import { keysAdded } from './events.ts';
import { framesIn } from './frames.ts';
import { type Position, positionOf } from './header.ts';

/** One revision; or, without events, the beginning of a file or the end of a block. */
export interface Step extends Position {
  readonly events: readonly SentEvent[];
  readonly leases?: Block['leases'];
}

export class DamagedChanges extends DrillError {
  readonly path: string;
  /** The last place before the damage. */
  readonly reached: Position;
  constructor(path: string, detail: string, reached: Position) {
    super(`${path} is damaged after revision ${count(reached.revision)}: ${detail}.`);
    this.path = path;
    this.reached = reached;
  }
}

/** Reads consecutive files of a chain. No revision is left out: it throws `DamagedChanges` instead. */
export function* stepsIn(files: readonly LinkedFile[]): Generator<Step, void> {
  for (const file of files) yield* stepsOfFile(file);
}

/** How far these files can be read. */
export function readToEnd(
  files: Files,
  visit?: (step: Step) => void,
): { readonly end: Position; readonly damage?: DamagedChanges } {
  let end = positionOf(files[0].header);
  try {
    for (const step of stepsIn(files)) {
      visit?.(step);
      end = step;
    }
    const { revision, keys, seenMs, currentMs } = end;
    return { end: { revision, keys, seenMs, currentMs } };
  } catch (error) {
    if (error instanceof DamagedChanges) return { end: error.reached, damage: error };
    throw error;
  }
}

/** Reads only the last file of the chain. */
export const endOf = (chain: Chain) => readToEnd([lastFileOf(chain)]);

function* stepsOfFile({ path, header, last }: LinkedFile): Generator<Step, void> {
  let at = positionOf(header);
  yield { ...at, events: [] };
  let detail: string | undefined;
  for (const block of blocksIn(path)) {
    if (typeof block === 'string') {
      detail = block;
      break;
    }
    const { seenMs, currentMs, leases } = block;
    const byRevision = Map.groupBy(block.events.map(eventIn), ({ kv }) => kv.modRevision);
    for (const [revision, events] of byRevision) {
      if (at.revision === last) return;
      if (revision !== at.revision + 1)
        throw new DamagedChanges(path, `it goes on with revision ${count(revision)}`, at);
      at = { revision, keys: at.keys + keysAdded(events), seenMs, currentMs: at.currentMs };
      yield { ...at, events };
    }
    at = { ...at, seenMs, currentMs };
    yield { ...at, events: [], leases };
  }
  if (last === undefined ? detail === undefined : at.revision === last) return;
  throw new DamagedChanges(path, detail ?? `it should end at revision ${count(last ?? 0)}`, at);
}

/** A text says why the rest of the file is unreadable. */
function* blocksIn(path: string): Generator<Block | string, void> {
  const file = explained(
    () => openSync(path, 'r'),
    (reason) => `Cannot read ${path}: ${reason}.`,
  );
  try {
    for (const { offset, content } of framesIn(file).drop(1))
      yield (content && decodeBlock(content)) ?? `the checksum at byte ${count(offset)} is wrong`;
  } catch (error) {
    if (codeOf(error) !== 'EIO') throw error;
    yield 'the disk cannot read the rest';
  } finally {
    closeSync(file);
  }
}
