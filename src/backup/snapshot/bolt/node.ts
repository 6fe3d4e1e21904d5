import { type Span, spanAt, spanOf } from '../../../lib/span.ts';
import { damaged } from '../damaged.ts';

/** A page of a tree. Its keys and items are parts of the page. */
export interface BoltNode {
  readonly kind: 'branch' | 'leaf';
  /** 0 for an inline bucket. */
  readonly page: number;
  /** Includes overflow pages. */
  readonly pages: number;
  readonly count: number;
  /** The page number of a child; only for a branch. */
  child(index: number): number;
  /** The first key below a child, or the key of an item. */
  key(index: number): Span;
  /** Only for a leaf. */
  item(index: number): BoltItem<Span>;
}

export interface BoltItem<Bytes = Buffer> {
  readonly key: Bytes;
  readonly value: Bytes;
  readonly isBucket: boolean;
}

/** `bytes` begins with the page's header. */
export function parseNode(path: string, page: number, pages: number, bytes: Buffer): BoltNode {
  if (bytes.length < headBytes) throw damaged(path, `page ${page} has no header`);
  const flags = bytes.readUInt16LE(8);
  if (flags !== branchFlag && flags !== leafFlag)
    throw damaged(path, `page ${page} is neither branch nor leaf (flags 0x${flags.toString(16)})`);
  const count = bytes.readUInt16LE(10);
  if (headBytes + count * elementBytes > bytes.length)
    throw damaged(path, `page ${page} claims ${count} items, more than fit`);
  if (flags === branchFlag && count === 0)
    throw damaged(path, `page ${page} is a branch without children`);
  const inPage = (index: number, end: number): number => {
    if (end <= bytes.length) return end;
    throw damaged(path, `item ${index} of page ${page} reaches beyond its page`);
  };
  const whole = spanOf(bytes);
  const { words } = whole;
  return {
    kind: flags === branchFlag ? 'branch' : 'leaf',
    page,
    pages,
    count,
    child: (index) => Number(bytes.readBigUInt64LE(headBytes + index * elementBytes + 8)),
    key(index) {
      const element = headBytes + index * elementBytes;
      const position = flags === branchFlag ? element : element + 4;
      const start = element + words.getUint32(position, true);
      return spanAt(whole, start, inPage(index, start + words.getUint32(position + 4, true)));
    },
    item(index) {
      const element = headBytes + index * elementBytes;
      const start = element + words.getUint32(element + 4, true);
      const keyEnd = start + words.getUint32(element + 8, true);
      const end = inPage(index, keyEnd + words.getUint32(element + 12, true));
      return {
        key: spanAt(whole, start, keyEnd),
        value: spanAt(whole, keyEnd, end),
        isBucket: (words.getUint32(element, true) & bucketFlag) !== 0,
      };
    },
  };
}

const headBytes = 16;
/** Branch and leaf elements have one size. */
const elementBytes = 16;
const branchFlag = 0x01;
const leafFlag = 0x02;
const bucketFlag = 0x01;
