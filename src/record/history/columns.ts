import { ByteSink, ByteSource } from './bytes.ts';

/** The columns of one block. Each call writes the next value of a column, or reads it, and returns it. */
export interface Columns {
  byte(column: number, value?: number): number;
  double(column: number, value?: number): number;
  int(column: number, value?: number): number;
  text(column: number, value?: string): string;
}

/**
 * Writes the columns of one block. A column has one field of many records. Integers and references to text are
 * stored as differences to the previous value, which compresses well. Each block has its own texts, so that it can
 * be read alone.
 */
export class ColumnWriter implements Columns {
  readonly #columns: readonly ByteSink[];
  readonly #last: Float64Array;
  readonly #texts = new Map<string, number>();
  readonly #textLengths = new ByteSink();
  readonly #textBytes = new ByteSink();

  constructor(columnCount: number) {
    this.#columns = Array.from({ length: columnCount }, () => new ByteSink());
    this.#last = new Float64Array(columnCount);
  }

  /** Size of the text, which is most of a block. */
  get textBytes(): number {
    return this.#textBytes.length;
  }

  byte(column: number, value: number): number {
    this.#column(column).byte(value);
    return value;
  }

  double(column: number, value: number): number {
    this.#column(column).double(value);
    return value;
  }

  int(column: number, value: number): number {
    if (!Number.isSafeInteger(value)) throw new RangeError(`${value} is not an integer`);
    this.#column(column).int(wrappedSum(value, -(this.#last[column] ?? 0)));
    this.#last[column] = value;
    return value;
  }

  text(column: number, value: string): string {
    let id = this.#texts.get(value);
    if (id === undefined) {
      id = this.#texts.size;
      this.#texts.set(value, id);
      this.#textLengths.int(this.#textBytes.text(value));
    }
    this.int(column, id);
    return value;
  }

  /** Returns the bytes of the block, and clears the writer. */
  take(): Buffer {
    const parts = [...this.#columns, this.#textLengths, this.#textBytes];
    const lengths = new ByteSink();
    lengths.int(this.#texts.size);
    for (const part of parts) lengths.int(part.length);
    const block = Buffer.concat([lengths.view(), ...parts.map((part) => part.view())]);
    for (const part of parts) part.clear();
    this.#last.fill(0);
    this.#texts.clear();
    return block;
  }

  #column(index: number): ByteSink {
    const column = this.#columns[index];
    if (column === undefined) throw new RangeError(`the block has no column ${index}`);
    return column;
  }
}

/** Reads the columns of one block in the order in which they were written. */
export class ColumnReader implements Columns {
  readonly #columns: readonly ByteSource[];
  readonly #last: Float64Array;
  readonly #texts: readonly string[];

  constructor(columnCount: number, block: Buffer) {
    const lengths = new ByteSource(block);
    const textCount = lengths.int();
    const sizes = Array.from({ length: columnCount + 2 }, () => lengths.int());
    let start = block.byteLength - sizes.reduce((sum, size) => sum + size, 0);
    const parts = sizes.map((size) => block.subarray(start, (start += size)));
    const sources = parts.map((part) => new ByteSource(part));
    this.#columns = sources.slice(0, columnCount);
    this.#last = new Float64Array(columnCount);
    const textLengths = sourceAt(sources, columnCount);
    const textBytes = sourceAt(sources, columnCount + 1);
    this.#texts = Array.from({ length: textCount }, () => textBytes.text(textLengths.int()));
  }

  byte(column: number): number {
    return this.#column(column).byte();
  }

  double(column: number): number {
    return this.#column(column).double();
  }

  int(column: number): number {
    const value = wrappedSum(this.#last[column] ?? 0, this.#column(column).int());
    this.#last[column] = value;
    return value;
  }

  text(column: number): string {
    const id = this.int(column);
    const text = this.#texts[id];
    if (text === undefined) throw new RangeError(`the block has no text ${id}`);
    return text;
  }

  #column(index: number): ByteSource {
    return sourceAt(this.#columns, index);
  }
}

/** Wraps around at the ends of the safe integers, beyond which a sum would be rounded. */
function wrappedSum(a: number, b: number): number {
  if (Math.abs(a + b) <= Number.MAX_SAFE_INTEGER) return a + b;
  const end = Math.sign(a) * Number.MAX_SAFE_INTEGER;
  return a - end + (b - end) - Math.sign(a);
}

function sourceAt(sources: readonly ByteSource[], index: number): ByteSource {
  const source = sources[index];
  if (source === undefined) throw new RangeError(`the block has no column ${index}`);
  return source;
}
