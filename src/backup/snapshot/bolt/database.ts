import { readSync } from 'node:fs';
import { damaged } from '../damaged.ts';
import type { Meta } from './meta.ts';
import { parseNode, type BoltNode } from './node.ts';

/** Pages of a bbolt database, read through one file handle. */
export interface Database {
  readonly path: string;
  readonly meta: Meta;
  /** For each page that was walked, the root page of its tree; otherwise 0. */
  readonly owners: Uint32Array;
  /** With its overflow pages. Throws a `DrillError` for what is neither branch nor leaf. */
  readNode(page: number): BoltNode;
}

export function openDatabase(path: string, file: number, meta: Meta): Database {
  const readPages = pageReader(path, file, meta);
  return {
    path,
    meta,
    owners: new Uint32Array(meta.pageCount),
    readNode(page) {
      if (page < firstPage || page >= meta.pageCount)
        throw damaged(path, `it refers to page ${page}, but has only ${meta.pageCount} pages`);
      const head = readPages(page, 1);
      const id = head.readUInt32LE(0) + head.readUInt32LE(4) * 2 ** 32;
      if (id !== page) throw damaged(path, `page ${id} is in the place of page ${page}`);
      const overflow = head.readUInt32LE(12);
      const sizeBytes = (1 + overflow) * meta.pageSize;
      if (page + overflow >= meta.pageCount || sizeBytes > largestNodeBytes)
        throw damaged(path, `page ${page} claims ${overflow} more pages`);
      const bytes = overflow === 0 ? head : readPages(page, 1 + overflow);
      return parseNode(path, page, 1 + overflow, bytes);
    },
  };
}

/** The first two are meta pages. */
const firstPage = 2;
/** The limit of bbolt. A leaf holds several values, however large they are. */
const largestNodeBytes = 2 ** 31 - 1;

const blockPages = 16;

/** While pages follow each other closely, as most do, it reads a block of them with one call. */
function pageReader(path: string, file: number, { pageSize, pageCount }: Meta) {
  let block = Buffer.alloc(0);
  let [first, end, previous] = [0, 0, 0];
  return (page: number, pages: number): Buffer => {
    if (page < first || page + pages > end) {
      const isNear = Math.abs(page - previous) <= blockPages && pages === 1;
      first = isNear ? page - (page % blockPages) : page;
      end = isNear ? Math.min(first + blockPages, pageCount) : page + pages;
      block = Buffer.allocUnsafe((end - first) * pageSize);
      readFully(path, file, block, first * pageSize);
    }
    previous = page;
    return block.subarray((page - first) * pageSize, (page - first + pages) * pageSize);
  };
}

function readFully(path: string, file: number, into: Buffer, position: number): void {
  for (let done = 0; done < into.length;) {
    const read = readSync(file, into, done, into.length - done, position + done);
    if (read === 0) throw damaged(path, `it ended at byte ${position + done} while it was read`);
    done += read;
  }
}
