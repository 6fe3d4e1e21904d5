import { mkdirSync } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { dirname } from 'node:path';
import { DrillError, messageOf } from '../../lib/errors.ts';
import { blockType, fileHead, historyVersion, packBlock, type BlockType } from './block.ts';
import { ColumnWriter } from './columns.ts';
import type { EpochStart } from './epoch.ts';
import type { HistorySink } from './history.ts';
import type { KeyValue } from './operation.ts';
import { historySchema, type BlockSchema } from './schema.ts';

/**
 * Records the history of a run. Only `close` throws or waits: records are added to a block in memory, which is
 * compressed and written in the background after 4,096 records, 1 MiB of text or one second.
 *
 * Memory is bounded: two open blocks of about 2 MiB, and at most 64 MiB or 16 larger blocks that wait for the
 * disk. If it is slower than that, or a write fails, the recording stops: `onError` is called at once, and `close()` throws.
 */
export interface HistoryWriter extends HistorySink {
  /**
   * Records the start of an epoch with `state`, its whole keyspace sorted by key. An unknown state is empty, with
   * the reason in `unknownBecause`.
   */
  beginEpoch(start: EpochStart, state: Iterable<KeyValue>): void;
  /** Writes the last records and the end mark. Throws a `DrillError` if the recording failed. */
  close(): Promise<void>;
}

const blockRecords = 4096;
const blockTextBytes = 1 << 20;
const blockAgeMs = 1000;
const largeBlockBytes = 4 << 20;
const waitingBytesLimit = 64 << 20;

/** Creates the file and its folder, and replaces an existing file. */
export function openHistoryWriter(
  path: string,
  options: { readonly onError?: (error: DrillError) => void } = {},
): HistoryWriter {
  let waitingBytes = 0;
  let blocks = 0;
  let error: DrillError | undefined;
  let closed = false;

  const fail = (
    cause: unknown,
    hint = 'Free space there or choose another folder with `--output`.',
  ): void => {
    if (error !== undefined) return;
    error = new DrillError(
      `The history could not be written to ${path}: ${messageOf(cause)}. ${hint}`,
      undefined,
      cause,
    );
    options.onError?.(error);
  };

  let file: FileHandle | undefined;
  let written = (async () => {
    mkdirSync(dirname(path), { recursive: true });
    file = await open(path, 'w');
    await file.appendFile(fileHead());
  })().catch(fail);
  const append = (type: BlockType, records: number, columns: Buffer): void => {
    // The state of an epoch is in memory anyway, and one read of a large keyspace says nothing about the disk.
    let counted = type === blockType.state ? 0 : Math.min(columns.byteLength, largeBlockBytes);
    waitingBytes += counted;
    if (waitingBytes > waitingBytesLimit)
      fail(
        `compression and disk are ${waitingBytes} bytes behind the load`,
        'Use smaller values or a lower rate, or choose a faster disk with `--output`.',
      );
    if (error !== undefined) return;
    blocks += 1;
    // Blocks are compressed in parallel: in sequence, each would wait for a turn of a busy event loop.
    const packed = packBlock(type, records, columns).then(
      (block) => {
        const freed = Math.max(0, counted - block.byteLength);
        waitingBytes -= freed;
        counted -= freed;
        return block;
      },
      (cause: unknown) => fail(cause),
    );
    const store = async (): Promise<void> => {
      const block = await packed;
      if (block && error === undefined) await file?.appendFile(block);
      waitingBytes -= counted;
    };
    written = written.then(store).catch(fail);
  };

  const schema = historySchema(historyVersion);
  const operations = openBlock(schema.operation, (records, columns) => {
    append(blockType.operations, records, columns);
  });
  const watches = openBlock(schema.watch, (records, columns) => {
    append(blockType.watch, records, columns);
  });
  const states = openBlock(schema.state, (records, columns) => {
    append(blockType.state, records, columns);
  });
  const epochs = openBlock(schema.epoch, (records, columns) => {
    append(blockType.epoch, records, columns);
  });
  const aging = setInterval(() => {
    // On a busy machine, many small blocks take longer than a few large ones.
    if (waitingBytes > 0) return;
    operations.flush();
    watches.flush();
  }, blockAgeMs);
  aging.unref();

  return {
    operation: (operation) => {
      if (error === undefined && !closed) operations.add(operation);
    },
    watch: (record) => {
      if (error === undefined && !closed) watches.add(record);
    },
    beginEpoch(start, state) {
      if (error !== undefined || closed) return;
      let keys = 0;
      for (const kv of state) {
        states.add(kv);
        keys += 1;
      }
      states.flush();
      epochs.add({ ...start, keys });
      epochs.flush();
    },
    drained: async () => {
      if (waitingBytes > waitingBytesLimit / 4) await written;
    },
    async close() {
      clearInterval(aging);
      if (!closed) {
        closed = true;
        operations.flush();
        watches.flush();
        append(blockType.end, blocks, Buffer.alloc(0));
        written = written.then(() => file?.close()).catch(fail);
      }
      await written;
      if (error !== undefined) throw error;
    },
  };
}

interface OpenBlock<T> {
  add(record: T): void;
  flush(): void;
}

function openBlock<T>(
  schema: BlockSchema<T>,
  onFull: (records: number, columns: Buffer) => void,
): OpenBlock<T> {
  const columns = new ColumnWriter(schema.columnCount);
  let records = 0;
  const flush = (): void => {
    if (records === 0) return;
    const count = records;
    records = 0;
    onFull(count, columns.take());
  };
  return {
    add(record) {
      schema.codec(columns, record);
      records += 1;
      if (records >= blockRecords || columns.textBytes >= blockTextBytes) flush();
    },
    flush,
  };
}
