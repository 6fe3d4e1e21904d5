import { damaged } from '../damaged.ts';
import type { Database } from './database.ts';
import type { BoltItem, BoltNode } from './node.ts';

export type WalkOrder = 'ascending' | 'descending';

/**
 * Reads the items below `root`, sorted by key: all, or those before the key `end`. Holds one page per level. Throws for
 * a page that is reached twice, so it terminates for any damaged file, for keys out of order, and for buckets
 * within buckets, which etcd does not have.
 */
export function* walk(
  database: Database,
  root: BoltNode,
  order: WalkOrder,
  end?: Buffer,
): Generator<BoltItem, void> {
  const { path } = database;
  const visit = visitor(database, root);
  visit(root);
  const stack: Level[] = [{ node: root, taken: 0 }];
  let before: Buffer | undefined;
  for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
    const { node } = top;
    if (top.taken === node.count) {
      stack.pop();
      continue;
    }
    const index = order === 'ascending' ? top.taken : node.count - 1 - top.taken;
    top.taken += 1;
    if (end !== undefined && node.key(index).compare(end) >= 0) continue;
    if (node.kind === 'branch') {
      const child = database.readNode(node.child(index));
      visit(child);
      const below = index + 1 < node.count ? node.key(index + 1) : top.below;
      if (!isWithin(child, node.key(index), below))
        throw damaged(path, `page ${child.page} has keys that its parent places elsewhere`);
      stack.push({ node: child, taken: 0, below });
      continue;
    }
    const item = node.item(index);
    if (before !== undefined && !follows(item.key, before, order))
      throw damaged(path, `the keys of page ${node.page} are out of order`);
    if (item.isBucket && root.page !== database.meta.root)
      throw damaged(path, `item ${index} of page ${node.page} claims to be a bucket`);
    before = item.key;
    yield item;
  }
}

interface Level {
  readonly node: BoltNode;
  taken: number;
  /** All its keys are smaller. */
  readonly below?: Buffer | undefined;
}

/**
 * bbolt does not open a database in which a search would miss a key. When it rewrites a page, it finds it in its parent by
 * the first key, and otherwise keeps a pointer to the freed one.
 */
const isWithin = (node: BoltNode, from: Buffer, below: Buffer | undefined): boolean =>
  node.count === 0 ||
  (compare(node.key(0), from) === 0 && (!below || compare(node.key(node.count - 1), below) < 0));

const follows = (key: Buffer, before: Buffer, order: WalkOrder): boolean =>
  (order === 'ascending' ? compare(key, before) : compare(before, key)) > 0;

/** Keys are short, so a call of `Buffer.compare` would take longer than the comparison. */
function compare(one: Buffer, other: Buffer): number {
  const shared = Math.min(one.length, other.length);
  for (let at = 0; at < shared; at += 1)
    if (one[at] !== other[at]) return (one[at] ?? 0) - (other[at] ?? 0);
  return one.length - other.length;
}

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
