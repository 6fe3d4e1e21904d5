import { parseJson } from '../../lib/parse-json.ts';
import type { Unwrapped } from './unwrap.ts';

/** A line in one of etcd's formats, or of systemd or the kernel. */
export interface Entry {
  /** `plain` has no mark of its own: it is etcd's only if drill knows the message. */
  readonly format: 'zap' | 'capnslog' | 'plain' | 'system';
  readonly message: string;
  readonly isFatal: boolean;
  /** Its level is below that of a warning. False if it has none. */
  readonly isInfo: boolean;
  readonly time: string | undefined;
  /** The file or the package that logged it. */
  readonly caller: string | undefined;
  /** The JSON of zap, for `fieldOf`. */
  readonly fields: string;
}

const consoleLine = /^(\d\S+)\t([a-zA-Z]+)\t(?:\S+\t)?(\S+\.go:\d+)\t([^\t]*)\t?(.*)/;
const capnslog = /^(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d+) ([TDINWEC]) \| (?:([\w/.]+): )?(.*)/;
const ofRaft = /^raft(\d{4}\/\d\d\/\d\d \d\d:\d\d:\d\d(?:\.\d+)?) (?:([A-Z]+): )?()(.*)/;
const ofGo = /^(?:panic|fatal error|SIG(?:ABRT|BUS|FPE|ILL|SEGV)):/;
const fatalLevel = /^(?:fatal|d?panic|critical|c)$/i;
const infoLevel = /^(?:info|debug|notice|[tdin])$/i;

export function entryOf({ text, program }: Unwrapped): Entry {
  if (text.startsWith('{')) return ofJson(text);
  const [, time, level = '', caller, said, fields = ''] = consoleLine.exec(text) ?? [];
  if (said !== undefined)
    return { format: 'zap', message: said, ...ofLevel(level), time, caller, fields };
  const [, at, letter = '', part, message] = capnslog.exec(text) ?? ofRaft.exec(text) ?? [];
  if (message !== undefined) return { ...ofText('capnslog', message, letter, at), caller: part };
  const isOfSystem = program === 'systemd' || program === 'kernel';
  return ofText(isOfSystem ? 'system' : 'plain', text, ofGo.test(text) ? 'fatal' : '', undefined);
}

const ofLevel = (level: string): Pick<Entry, 'isFatal' | 'isInfo'> => ({
  isFatal: fatalLevel.test(level),
  isInfo: infoLevel.test(level),
});

const ofText = (
  format: Entry['format'],
  message: string,
  level: string,
  time: string | undefined,
): Entry => ({ format, message, ...ofLevel(level), time, caller: undefined, fields: '' });

/** For JSON as etcd prints it. */
export const beginsAsInfo = (json: string): boolean => json.startsWith('{"level":"info"');

const usualHead =
  /^\{"level":"(?:info|warn)","ts":"([^"]*)",(?:"logger":"[^"]*",)?"caller":"([^"]*)","msg":"([^"\\]*)"/;

function ofJson(fields: string): Entry {
  const head = usualHead.exec(fields);
  if (head)
    return {
      format: 'zap',
      message: head[3] ?? '',
      isFatal: false,
      isInfo: beginsAsInfo(fields),
      time: head[1],
      caller: head[2],
      fields,
    };
  // Collectors of logs rename the fields.
  const level = fieldOf(fields, 'level') ?? fieldOf(fields, 'severity') ?? '';
  return {
    format: 'zap',
    message: fieldOf(fields, 'msg') ?? fieldOf(fields, 'message') ?? '',
    ...ofLevel(level),
    time:
      fieldOf(fields, 'ts') ??
      fieldOf(fields, 'time') ??
      fieldOf(fields, 'timestamp') ??
      fieldOf(fields, '@timestamp'),
    caller: fieldOf(fields, 'caller'),
    fields,
  };
}

/** Whether it says that etcd exits. Other programs in a container or a unit have fatal errors, too. */
export function endsEtcd({ format, isFatal, fields, caller = '' }: Entry): boolean {
  if (!isFatal || format !== 'zap') return isFatal;
  return fieldOf(fields, 'stacktrace')?.includes('go.etcd.io/') ?? etcdCaller.test(caller);
}

const reasons = ['error', 'panic', 'determined-cluster-version'];

/** The message with the fields that give a reason. It may contain keys. */
export function textOf({ format, message, caller, fields }: Entry): string {
  if (format !== 'zap') return caller ? `${caller}: ${message}` : message;
  const parts = [message, ...reasons.flatMap((name) => fieldOf(fields, name) ?? [])];
  return parts.map((part) => (parseJson(`"${part}"`) as string | undefined) ?? part).join(': ');
}

const fieldPatterns = new Map<string, RegExp>();

/**
 * The text of a field, still escaped. A name in bare quotes matches nothing within a string. This is several times as fast
 * as parsing the line, and also reads one that was cut off.
 */
export function fieldOf(json: string, name: string): string | undefined {
  let pattern = fieldPatterns.get(name);
  if (pattern === undefined) {
    pattern = new RegExp(String.raw`"${name}": ?(?:"([^"\\]*(?:\\.[^"\\]*)*)|(\[[^\]]*|[^,}]*))`);
    fieldPatterns.set(name, pattern);
  }
  const match = pattern.exec(json);
  return match?.[1] ?? match?.[2];
}

/** The folders of etcd's server. With `--log-outputs=systemd/journal`, a fatal line has no stack trace, only its caller. */
export const etcdCaller =
  /^(?:etcdmain|etcdserver|embed|api|apply|txn|read|auth|lease|storage|schema|backend|mvcc|wal|snap|membership|rafthttp|raft|schedule|verify|traceutil|fileutil|osutil|netutil|flags|bbolt|v[23]\w*)(?:@\S+)?\/(?!retry_interceptor)/;
