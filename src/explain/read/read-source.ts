import { StringDecoder } from 'node:string_decoder';
import type { Identity } from '../events.ts';
import { beginsAsInfo, type Entry, entryOf, etcdCaller, fieldOf } from './entry.ts';
import { type Meaning, meaningOf, timeOfTrace } from './messages.ts';
import { openClock, type Zone } from './times.ts';
import { addActivity, addStatement, emptyTrack, ownCopy, type Track } from './track.ts';
import { unwrap } from './unwrap.ts';

/** A file, or a log that was fetched. */
export interface Source {
  readonly name: string;
  /** What the logs of one member share, such as the name of a file without the number of its rotation. */
  readonly owner: string;
  readonly chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
}

/** Consecutive lines of one origin, without a start of etcd or a jump in time between them. */
export interface Stretch {
  readonly origin: string;
  /** By the member id in the line. Most lines have none, and are under the empty id. */
  readonly tracks: Map<string, Track>;
  readonly identities: Identity[];
  readonly isCopy: boolean;
  /** It has a line that `--log-level=warn` leaves out. */
  hasInfo: boolean;
}

export interface ReadSource extends Omit<Source, 'chunks'> {
  /** It is complete up to this time, even if the member has been quiet. */
  readonly reachesMs?: number;
  readonly stretches: readonly Stretch[];
  readonly etcdLines: number;
  /** Lines of other programs, and those that are damaged or have no time. */
  readonly unreadLines: number;
  readonly lacks: { readonly zone: boolean; readonly year: boolean };
}

export interface Reading {
  /** Of times that name none. */
  readonly zone?: Zone | undefined;
  /** It supplies a missing year. */
  readonly nowMs: number;
}

/** Reads a log of any size. */
export async function readSource(
  { chunks, ...source }: Source,
  { zone, nowMs }: Reading,
): Promise<ReadSource> {
  const clock = openClock(zone, nowMs);
  const sorter = openSorter();
  const owner = ownCopy(source.owner);
  let [line, etcdLines, unreadLines] = [0, 0, 0];
  await forEachLine(chunks, (printed) => {
    line += 1;
    const tracedMs = timeOfTrace(printed);
    if (tracedMs !== undefined) {
      etcdLines += 1;
      const traced = sorter.stretchFor(owner, tracedMs, undefined);
      addActivity(trackOf(traced, ''), tracedMs);
      traced.hasInfo ||= beginsAsInfo(printed);
      return;
    }
    const unwrapped = unwrap(printed);
    const entry = entryOf(unwrapped);
    const meaning = meaningOf(entry);
    const isOwn = isOfEtcd(entry, meaning, unwrapped.program, etcdLines);
    const isRead = isOwn || (entry.format === 'system' && meaning !== undefined);
    const atMs = isRead ? clock.timeOf(entry.time, unwrapped.time, isOwn) : Number.NaN;
    if (Number.isNaN(atMs)) {
      if (unwrapped.text.trim() !== '') unreadLines += 1;
      return;
    }
    const stretch = sorter.stretchFor(unwrapped.origin ?? owner, atMs, meaning);
    const track = trackOf(stretch, meaning?.self ?? idIn(entry));
    if (isOwn) {
      etcdLines += 1;
      addActivity(track, atMs);
      stretch.hasInfo ||= showsInfoLevel(entry, meaning);
    }
    if (meaning?.identity) stretch.identities.push(structuredClone(meaning.identity));
    if (meaning?.statement)
      addStatement(track, meaning.statement, atMs, { source: source.name, line });
  });
  return { ...source, stretches: sorter.stretches, etcdLines, unreadLines, lacks: clock.lacks };
}

/** Only the beginning of a longer line is read. */
const longestLine = 2 ** 20;

/** Reads bytes as Latin-1, which is several times as fast as UTF-8. All that rules read is ASCII. */
async function forEachLine(chunks: Source['chunks'], use: (line: string) => void): Promise<void> {
  let decoder: StringDecoder | undefined;
  let rest = '';
  for await (const chunk of chunks) {
    const isFirst = decoder === undefined;
    // PowerShell saves the output of a command as UTF-16.
    decoder ??= new StringDecoder(chunk[0] === 0xff && chunk[1] === 0xfe ? 'utf16le' : 'latin1');
    const text = decoder.write(chunk);
    const lines = (isFirst ? text.replace(byteOrderMark, '') : text).split('\n');
    lines[0] = rest.length < longestLine ? rest + lines[0] : rest;
    rest = lines.pop() ?? '';
    for (const line of lines) use(line[line.length - 1] === '\r' ? line.slice(0, -1) : line);
  }
  use(rest);
}

const byteOrderMark = /^(?:\uFEFF|\u00EF\u00BB\u00BF)/;

function isOfEtcd(
  { format, caller, isFatal }: Entry,
  meaning: Meaning | undefined,
  program: string | undefined,
  linesBefore: number,
): boolean {
  switch (format) {
    case 'zap':
      return meaning !== undefined || etcdCaller.test(caller ?? '');
    case 'plain':
      if (program === 'etcd') return true;
      // A panic does not say whose it is.
      return isFatal ? linesBefore > 0 && /^(?:k3s|$)/.test(program ?? '') : meaning !== undefined;
    default:
      return format === 'capnslog';
  }
}

/** In the journal, lines of 3.4 have no level, and only their message tells. Flags are logged before the level is set. */
const showsInfoLevel = ({ format, isInfo, caller }: Entry, meaning: Meaning | undefined): boolean =>
  format === 'plain'
    ? ['start', 'leader', 'compacted'].includes(meaning?.statement?.kind ?? '')
    : isInfo && !/^(?:pkg\/)?flags\b/.test(caller ?? '');

/** A few messages have the id as a decimal number. */
function idIn({ fields }: Entry): string {
  const id = fieldOf(fields, 'local-member-id') ?? '';
  return id.length > 1 && id.length <= 16 ? id : '';
}

function trackOf({ tracks }: Stretch, id: string): Track {
  const known = tracks.get(id);
  if (known) return known;
  const track = emptyTrack();
  tracks.set(ownCopy(id), track);
  return track;
}

/** Goroutines log slightly out of order. */
const jumpMs = 2000;

/** Sorts lines into stretches. Where files were concatenated, the time jumps against its direction. */
function openSorter() {
  const stretches: Stretch[] = [];
  const origins = new Map<string, { stretch: Stretch; lastMs: number; direction: number }>();
  function begin(origin: string, isCopy = false): Stretch {
    const stretch = {
      origin: ownCopy(origin),
      tracks: new Map(),
      identities: [],
      isCopy,
      hasInfo: false,
    };
    stretches.push(stretch);
    return stretch;
  }
  return {
    stretches,
    stretchFor(origin: string, atMs: number, meaning: Meaning | undefined): Stretch {
      let last = origins.get(origin);
      if (last === undefined) {
        last = { stretch: begin(origin, meaning?.startsCopy), lastMs: atMs, direction: 0 };
        origins.set(last.stretch.origin, last);
        return last.stretch;
      }
      const stepMs = atMs - last.lastMs;
      const isJump = stepMs * Math.sign(last.direction) < -jumpMs;
      if (isJump || meaning?.statement?.kind === 'start')
        last.stretch = begin(origin, meaning?.startsCopy === true && last.direction >= 0);
      last.lastMs = atMs;
      last.direction += Math.sign(stepMs);
      return last.stretch;
    },
  };
}
