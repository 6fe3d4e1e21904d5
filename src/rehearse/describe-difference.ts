import { bytes, visible } from '../lib/format.ts';
import type { Difference } from '../backup/compare/compare-keyspace.ts';
import type { StoredKeyValue } from '../etcd/key-value.ts';
import { type PrefixCounts, prefixOf } from '../backup/snapshot/prefixes.ts';

/** Without `showValues`, the text has only the prefix under which the file counts the key. */
export function describeDifference(
  { kind, key, inFile, served }: Difference,
  prefixes: PrefixCounts,
  showValues: boolean,
): string {
  const name = showValues ? quoted(key.toString()) : withoutName(prefixOf(key, prefixes));
  switch (kind) {
    case 'lost':
      return `${name} is lost; in the file: ${describe(inFile, showValues)}`;
    case 'extra':
      return `${name} is not in the file; served: ${describe(served, showValues)}`;
    case 'changed':
      return `${name} changed; in the file: ${describe(inFile, showValues)}; served: ${describe(served, showValues)}`;
  }
}

const quoted = (text: string): string => JSON.stringify(visible(text));

const withoutName = (prefix: string | undefined): string =>
  prefix ? `A key with prefix ${quoted(prefix)}` : 'A key';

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
