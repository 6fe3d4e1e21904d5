import { compare, type Span, viewOf } from '../../../lib/span.ts';
import { damaged } from '../damaged.ts';
import type { Database } from './database.ts';
import type { BoltItem, BoltNode } from './node.ts';

export type WalkOrder = 'ascending' | 'descending';

/** Reads all items below `root`, sorted by key. Throws like `itemReader`. */
export function* walk(
  database: Database,
  root: BoltNode,
  order: WalkOrder,
): Generator<BoltItem, void> {
  const next = itemReader(database, root, order);
  for (let item = next(); item !== undefined; item = next())
    yield { key: viewOf(item.key), value: viewOf(item.value), isBucket: item.isBucket };
}

/**
 * Each call returns the next item below `root`, sorted by key: of all, or of those before the key `end`. Holds one page
 * per level. Throws for a page that is reached twice, so it terminates for any damaged file, for keys out of order, and
 * for buckets within buckets, which etcd does not have.
 */
export function itemReader(
  database: Database,
  root: BoltNode,
  order: WalkOrder,
  end?: Span,
): () => BoltItem<Span> | undefined {
  const { path } = database;
  const visit = visitor(database, root);
  visit(root);
  const stack: Level[] = [{ node: root, taken: 0, below: undefined }];
  let before: Span | undefined;
  const descend = (parent: Level, index: number): void => {
    const { node } = parent;
    const child = database.readNode(node.child(index));
    visit(child);
    const below = index + 1 < node.count ? node.key(index + 1) : parent.below;
    if (!isWithin(child, node.key(index), below))
      throw damaged(path, `page ${child.page} has keys that its parent places elsewhere`);
    stack.push({ node: child, taken: 0, below });
  };
  const take = (leaf: BoltNode, index: number): BoltItem<Span> => {
    const item = leaf.item(index);
    if (before !== undefined && !follows(item.key, before, order))
      throw damaged(path, `the keys of page ${leaf.page} are out of order`);
    if (item.isBucket && root.page !== database.meta.root)
      throw damaged(path, `item ${index} of page ${leaf.page} claims to be a bucket`);
    before = item.key;
    return item;
  };
  return () => {
    for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
      const { node } = top;
      if (top.taken === node.count) {
        stack.pop();
        continue;
      }
      const index = order === 'ascending' ? top.taken : node.count - 1 - top.taken;
      top.taken += 1;
      if (end !== undefined && compare(node.key(index), end) >= 0) continue;
      if (node.kind === 'leaf') return take(node, index);
      descend(top, index);
    }
    return undefined;
  };
}

interface Level {
  readonly node: BoltNode;
  taken: number;
  /** All its keys are smaller. */
  readonly below: Span | undefined;
}

/**
 * bbolt does not open a database in which a search would miss a key. When it rewrites a page, it finds it in its parent by
 * the first key, and otherwise keeps a pointer to the freed one.
 */
const isWithin = (node: BoltNode, from: Span, below: Span | undefined): boolean =>
  node.count === 0 ||
  (compare(node.key(0), from) === 0 && (!below || compare(node.key(node.count - 1), below) < 0));

const follows = (key: Span, before: Span, order: WalkOrder): boolean =>
  (order === 'ascending' ? compare(key, before) : compare(before, key)) > 0;

/** Marks the pages of each node as seen. */
function visitor({ path, meta, owners }: Database, root: BoltNode): (node: BoltNode) => void {
  const seen = new Uint8Array(Math.ceil(meta.pageCount / 8));
  return ({ page, pages }) => {
    if (page === withinParent) return;
    for (let id = page; id < page + pages; id += 1) {
      const byte = seen[id >> 3] ?? 0;
      if ((byte & (1 << (id & 7))) !== 0)
        throw damaged(path, `page ${id} is reached twice, so its tree has a loop`);
      seen[id >> 3] = byte | (1 << (id & 7));
      if ((owners[id] ||= root.page) !== root.page)
        throw damaged(path, `page ${id} is in two buckets`);
    }
  };
}

const withinParent = 0;
