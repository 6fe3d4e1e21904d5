import { join } from 'node:path';
import type { SentEvent } from '../../../etcd/watch-events.ts';
import type { Manifest } from '../../take/manifest.ts';
import { nextName } from '../files/change-file.ts';
import { digestOf, keysAdded, leasesIn } from '../files/events.ts';
import { changesFormat, type Header, type Position } from '../files/header.ts';
import { beginFile, type GrowingFile, syncPath } from '../files/write-file.ts';

/** Where a chain ends, and so where the next file begins. */
export interface ChainEnd extends Pick<Header, 'digest' | 'auth' | 'previous' | 'reason'> {
  readonly position: Position;
  /** Of the newest full backup. */
  readonly base: Manifest;
  /** The files with the changes since that backup, and the revision after which each begins. */
  readonly files: readonly { readonly name: string; readonly revision: number }[];
  /** The size of the changes since that backup. */
  readonly changedBytes: number;
  /** Leases of saved keys whose time to live was not saved yet. */
  readonly unknownLeases: readonly bigint[];
}

/** All events of one revision, decoded and as etcd sent them. */
export interface SentRevision {
  readonly revision: number;
  readonly events: SentEvent[];
  readonly messages: Buffer[];
}

/** The answer to a linearizable read: no write that was acknowledged before `askedMs` has a higher revision. */
export interface Reading {
  readonly askedMs: number;
  readonly revision: number;
}

const blockBytes = 1 << 20;
const fileBytes = 64 << 20;
const fileMs = 3_600_000;

/** Appends to a chain. After a failure it writes nothing more, because the file may end with half a block. */
export class ChainWriter implements AsyncDisposable {
  readonly auth: Header['auth'];
  /** The follower asks etcd about these, and answers with `addLease`. */
  readonly unknownLeases: Set<bigint>;
  readonly #changes: string;
  #link: Pick<Header, 'previous' | 'reason'>;
  #newestName: string | undefined;
  #base: Manifest;
  #files: ChainEnd['files'];
  #changedBytes: number;
  #file: GrowingFile | undefined;
  /** Each file has the time to live of the leases that it uses. */
  readonly #leasesInFile = new Set<bigint>();
  #block = emptyBlock();
  #readings: Reading[] = [];
  #received: Pick<Position, 'revision' | 'keys'> & { readonly digest: () => string };
  #written: Position & { readonly digest: () => string };
  #saved: Position;
  #failure: unknown;
  #flushing: Promise<unknown> = Promise.resolve();

  constructor(changes: string, end: ChainEnd, newestName: string | undefined) {
    const { previous, reason, position, digest } = end;
    this.auth = end.auth;
    this.unknownLeases = new Set(end.unknownLeases);
    this.#changes = changes;
    this.#link = { previous, reason };
    this.#newestName = newestName;
    this.#base = end.base;
    this.#files = end.files;
    this.#changedBytes = end.changedBytes;
    this.#received = this.#written = { ...position, digest: () => digest };
    this.#saved = this.#written;
  }

  /** The last revision that was added. */
  get received() {
    return this.#received;
  }
  /** What a power cut would leave. */
  get saved(): Position {
    return this.#saved;
  }
  get base(): Manifest {
    return this.#base;
  }
  /** The paths of the files that lead from `base` to the newest moment. */
  get neededFiles(): string[] {
    return this.#files.map(({ name }) => join(this.#changes, name));
  }
  get changedBytes(): number {
    return this.#changedBytes;
  }
  get newestName(): string | undefined {
    return this.#newestName;
  }

  /** Takes the revision after the last one. */
  add({ revision, events, messages }: SentRevision): void {
    for (const message of messages) {
      this.#block.events.push(message);
      this.#block.bytes += message.length;
    }
    for (const id of leasesIn(events)) if (!this.#leasesInFile.has(id)) this.unknownLeases.add(id);
    const keys = this.#received.keys + keysAdded(events);
    this.#received = { revision, keys, digest: () => digestOf(events) };
    if (this.#block.bytes >= blockBytes) this.#guarded(() => this.#writeBlock());
  }

  addLease(id: bigint, seconds: number): void {
    this.unknownLeases.delete(id);
    this.#leasesInFile.add(id);
    this.#block.leases.set(id, seconds);
  }

  /** It counts once its revision has been added. */
  addReading(reading: Reading): void {
    this.#readings.push(reading);
  }

  /** Puts all that was added on the disk. With `base`, it then begins a file that names this full backup. */
  flush(base?: Manifest): Promise<void> {
    const flushed = this.#flushing.then(() => this.#flush(base));
    this.#flushing = Promise.allSettled([flushed]);
    return flushed;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    try {
      if (this.#failure === undefined) await this.flush();
    } finally {
      this.#file?.close();
      this.#file = undefined;
    }
  }

  async #flush(base: Manifest | undefined): Promise<void> {
    this.#guarded(() => this.#writeBlock());
    const written = this.#written;
    if (written !== this.#saved)
      await this.#file?.sync().catch((error: unknown) => Promise.reject((this.#failure = error)));
    this.#saved = written;
    if (base) [this.#base, this.#changedBytes] = [base, 0];
    const file = this.#file;
    const isFull = file && (file.sizeBytes() >= fileBytes || Date.now() - file.startedMs >= fileMs);
    if (base || isFull) this.#guarded(() => this.#nextFile());
  }

  #writeBlock(): void {
    const { events, leases, bytes } = this.#block;
    const { revision } = this.#received;
    const reached = this.#readings.findLast((each) => each.revision <= revision);
    if (events.length === 0 && leases.size === 0 && reached === undefined) return;
    const times = { seenMs: Date.now(), currentMs: reached?.askedMs ?? this.#written.currentMs };
    (this.#file ?? this.#nextFile()).append({ events, leases, ...times });
    this.#block = emptyBlock();
    this.#readings = this.#readings.filter((each) => each.revision > revision);
    this.#changedBytes += bytes;
    this.#written = { ...this.#received, ...times };
  }

  #nextFile(): GrowingFile {
    const { revision, keys, currentMs, digest } = this.#written;
    const { file, sha256, clusterId } = this.#base;
    const nowMs = Date.now();
    const name = nextName(nowMs, revision, this.#newestName);
    // A header must not promise revisions that a power cut could still take from the file before it.
    if (this.#file) syncPath(join(this.#changes, this.#file.name));
    const next = beginFile(this.#changes, name, {
      format: changesFormat,
      ...this.#link,
      startedAt: new Date(nowMs).toISOString(),
      revision,
      currentAt: new Date(currentMs).toISOString(),
      keys,
      digest: digest(),
      clusterId,
      auth: this.auth,
      backup: { file, sha256 },
    });
    this.#file?.close();
    this.#leasesInFile.clear();
    this.#link = { previous: name };
    this.#newestName = name;
    const files = [...this.#files, { name, revision }];
    const first = files.findLastIndex((each) => each.revision <= this.#base.revision);
    this.#files = files.slice(Math.max(0, first));
    return (this.#file = next);
  }

  #guarded(write: () => unknown): void {
    if (this.#failure !== undefined) throw this.#failure;
    try {
      write();
    } catch (error) {
      throw (this.#failure = error);
    }
  }
}

const emptyBlock = () => ({ events: [] as Buffer[], leases: new Map<bigint, number>(), bytes: 0 });
