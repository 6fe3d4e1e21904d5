import { bytes, visible } from '../../lib/format.ts';
import type { Difference } from '../compare/compare-keyspace.ts';
import type { StoredKeyValue } from '../snapshot/key-value.ts';
import { prefixOf } from '../snapshot/prefixes.ts';

export interface DescribeOptions {
  readonly prefixDepth: number;
  /** Without it, the text has only the prefix of the key. */
  readonly showValues: boolean;
}

export function describeDifference(
  { kind, key, inFile, served }: Difference,
  { prefixDepth, showValues }: DescribeOptions,
): string {
  const name = showValues
    ? JSON.stringify(visible(key.toString()))
    : `A key with prefix ${JSON.stringify(visible(prefixOf(key, prefixDepth)))}`;
  switch (kind) {
    case 'lost':
      return `${name} is lost; in the file: ${describe(inFile, showValues)}`;
    case 'extra':
      return `${name} is not in the file; served: ${describe(served, showValues)}`;
    case 'changed':
      return `${name} changed; in the file: ${describe(inFile, showValues)}; served: ${describe(served, showValues)}`;
  }
}

const mostCharacters = 200;

/** The revision identifies the key, also where its name is not shown. */
function describe(kv: StoredKeyValue | undefined, showValues: boolean): string {
  if (kv === undefined) return 'nothing';
  const { value, modRevision, version } = kv;
  const facts = `revision ${modRevision}, version ${version}, ${bytes(value.length)}`;
  if (!showValues) return facts;
  const text = visible(value.subarray(0, 4 * mostCharacters).toString());
  const cut = text.length > mostCharacters ? `${text.slice(0, mostCharacters)}…` : text;
  return `${facts}, ${JSON.stringify(cut)}`;
}
