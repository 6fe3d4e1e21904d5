import { intBuffer, push } from './int-buffer.ts';
import { intern, interner } from './interner.ts';

/** What encoding operations and watch records shares: the arena and the tables of texts. */
export type Encoder = ReturnType<typeof encoder>;

export const encoder = (relative: (revision: number) => number) => ({
  words: intBuffer(1 << 12),
  keys: interner(),
  values: interner(),
  leases: interner(''),
  members: interner(),
  /** Places in `words` that hold key ids until all keys are known and can be ranked. */
  keyPlaces: intBuffer(),
  /** Places that hold a key id and need the rank after it: the end of a single key. */
  afterKeyPlaces: intBuffer(),
  /** See `relativeRevisions`. */
  relative,
});

export function placeKey(to: Encoder, at: number, key: string): void {
  to.words.data[at] = intern(to.keys, key);
  push(to.keyPlaces, at);
}

/** Places a range and its exclusive end: absent is the key alone, `'\0'` everything from it on. */
export function placeRange(to: Encoder, at: number, key: string, end: string | undefined): void {
  placeKey(to, at, key);
  if (end === '\0') {
    to.words.data[at + 1] = 0x7fffffff;
  } else if (end === undefined || end === '') {
    to.words.data[at + 1] = to.words.data[at]!;
    push(to.afterKeyPlaces, at + 1);
  } else {
    placeKey(to, at + 1, end);
  }
}

/** Once every key is known: ids in the arena become ranks. */
export function rankKeys(to: Encoder, rank: Int32Array): void {
  const { data } = to.words;
  for (let place = 0; place < to.keyPlaces.length; place += 1) {
    const at = to.keyPlaces.data[place]!;
    data[at] = rank[data[at]!]!;
  }
  for (let place = 0; place < to.afterKeyPlaces.length; place += 1) {
    const at = to.afterKeyPlaces.data[place]!;
    data[at] = rank[data[at]!]! + 1;
  }
}

/** The revision that a read or compaction asks for. Those before the history are one lower, because 0 means "now". */
export function askedRevision(to: Encoder, revision: number): number {
  const relative = to.relative(revision);
  return relative > 0 ? relative : relative - 1;
}
