import type { WatchRequest } from '../record/history/operation.ts';
import type { Random } from '../lib/random.ts';
import { type Feature, supports } from '../etcd/releases/features.ts';
import { keyName } from './requests.ts';
import { keysOf, type LoadSpec } from './spec.ts';

/**
 * The kinds of watches of a load:
 *
 * - `prefix`: every key of the load, from now on;
 * - `past`, `future`: from an earlier or a later revision;
 * - `prev-kv`: with the values that were replaced;
 * - `progress`: with regular progress requests;
 * - `fragment`: from an old revision, with large responses in fragments;
 * - `many`: several watches on one stream, for single keys and ranges;
 * - `resumed`: closed, and opened again after the last revision received;
 * - `filtered`: without puts, or without deletes;
 * - `compacted`: from the first revision, which is usually compacted, and again from the oldest one left.
 */
export const watchKinds = [
  'prefix',
  'past',
  'future',
  'prev-kv',
  'progress',
  'fragment',
  'many',
  'resumed',
  'filtered',
  'compacted',
] as const;
export type WatchKind = (typeof watchKinds)[number];

const needs: Partial<Record<WatchKind, Feature>> = {
  progress: 'watch progress requests',
  fragment: 'watch fragments',
};

/** The kinds that this etcd version supports. */
export const watchKindsOf = (version: string): WatchKind[] =>
  watchKinds.filter((kind) => {
    const need = needs[kind];
    return need === undefined || supports(version, need);
  });

const fewRevisions = 200;
const manyRevisions = 5000;
const watchesOnOneStream = 8;

/** The watches of one stream. */
export function watchRequests(
  kind: WatchKind,
  spec: LoadSpec,
  lastRevision: number,
  random: Random,
): [WatchRequest, ...WatchRequest[]] {
  const every = keysOf(spec);
  const back = (revisions: number): number =>
    Math.max(1, lastRevision - random.integer(Math.min(revisions, lastRevision + 1)));
  switch (kind) {
    case 'prefix':
    case 'progress':
    case 'resumed':
      return [every];
    case 'past':
      return [{ ...every, startRevision: back(fewRevisions) }];
    case 'future':
      return [{ ...every, startRevision: lastRevision + 1 + random.integer(fewRevisions) }];
    case 'prev-kv':
      return [{ ...every, prevKv: true }];
    case 'filtered':
      return [{ ...every, filter: random.integer(2) === 0 ? 'noput' : 'nodelete' }];
    case 'compacted':
      return [{ ...every, startRevision: 1 }];
    case 'fragment':
      return [{ ...every, startRevision: back(manyRevisions), prevKv: true, fragment: true }];
    case 'many':
      return [every, ...Array.from({ length: watchesOnOneStream - 1 }, () => some())];
  }

  function some(): WatchRequest {
    const key = keyName(spec, random.integer(spec.keys));
    const startRevision = back(fewRevisions);
    return random.integer(2) === 0
      ? { key, startRevision }
      : { key, end: every.end, startRevision, prevKv: true };
  }
}
