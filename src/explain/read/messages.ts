import { loggedCauseOf } from '../../diagnosis/down/exit-causes.ts';
import { goSeconds } from '../../etcd/go-duration.ts';
import type { Change, Identity, LinkError, Statement } from '../events.ts';
import { endsEtcd, type Entry, fieldOf, textOf } from './entry.ts';
import { usualMs } from './times.ts';

/** All that drill takes from a line. */
export interface Meaning {
  readonly statement?: Statement | undefined;
  readonly identity?: Identity;
  /** The id of the member that logged it, if the message has it. */
  readonly self?: string | undefined;
  /** k3s first starts an etcd on a copy of the data, which elects itself and logs to the same journal. */
  readonly startsCopy?: boolean;
}

/** Undefined for a message that drill does not know. This is the only place that knows etcd's wording. */
export function meaningOf(entry: Entry): Meaning | undefined {
  const { format, message, fields } = entry;
  if (format === 'system') return matchOf(ofSystem, message);
  if (endsEtcd(entry)) return fatal(textOf(entry));

  const named = format === 'zap' ? ofZap.get(message) : undefined;
  if (named) return named((name) => fieldOf(fields, name) ?? '');
  const raft = ofRaftNode.exec(message);
  if (raft) return { self: raft[1], ...matchOf(ofRaft, message.slice(raft[0].length)) };
  return format === 'zap' ? undefined : matchOf(ofCapnslog, message);
}

const traceLine =
  /^\{"level":"(?:info|warn)","ts":"\d{4}-\d\d-\d\dT[\d:]{8}\.\d{3,9}Z","caller":"(?:traceutil|v3rpc)\/[^"]*","msg":"(?:trace|request stats)/;
const timeOffset = '{"level":"info","ts":"'.length;

/** A short cut for most lines of a large log, which only repeat the warning about a slow request. Undefined for others. */
export const timeOfTrace = (line: string): number | undefined =>
  traceLine.test(line) ? usualMs(line, timeOffset) : undefined;

type Patterns = readonly (readonly [RegExp, (...groups: string[]) => Meaning])[];

function matchOf(patterns: Patterns, message: string): Meaning | undefined {
  for (const [pattern, read] of patterns) {
    const match = pattern.exec(message);
    if (match) return read(...match.slice(1));
  }
  return undefined;
}

const says = (statement: Statement): Meaning => ({ statement });

const fatal = (text: string): Meaning => says({ kind: 'fatal', reason: loggedCauseOf(text)?.code });

/** Of a duration of Go, or of seconds, as zap prints them by default. */
function msOf(duration: string): number {
  // Millions of lines have one of these two.
  if (duration.endsWith('ms')) return Number.parseFloat(duration);
  return (
    1000 *
    (Number(duration.endsWith('s') ? duration.slice(0, -1) : duration) || goSeconds(duration))
  );
}

/** A probe without an error is still waiting for its answer. */
const linkErrors: readonly (readonly [RegExp, LinkError])[] = [
  [/remote error: tls: .*certificate/, 'own-certificate'],
  [/x509: /, 'peer-certificate'],
  [
    /i\/o timeout|timed out|deadline exceeded|no route to host|network is unreachable|^(?:<nil>)?$/,
    'silent',
  ],
  [/connection refused/, 'refused'],
  [/unexpected EOF/, 'aborted'],
];

function linkDown(peer: string, error: string, isProbe = false): Meaning {
  // It has closed the connection itself, or another line has the reason.
  const isOwn = !isProbe && (error === '' || /context canceled|request canceled/.test(error));
  if (isOwn || peer === '') return {};
  const how = linkErrors.find(([pattern]) => pattern.test(error))?.[1] ?? 'other';
  return says({ kind: 'link-down', peer, how, isProbe });
}

function rejected(address: string, error: string): Meaning {
  if (!/x509: |does not match any of DNSNames/.test(error)) return {};
  const host = address.replace(/:\d+$/, '');
  return says({ kind: 'refused-certificate', host, isExpired: error.includes('has expired') });
}

const largeBytes = 10_000_000;
const manyKeys = 20_000;

function slowRequest(took: string, response: string): Meaning {
  const tookMs = msOf(took);
  const range = /^range_response_count:(\d+) size:(\d+)/.exec(response);
  if (range && (Number(range[2]) >= largeBytes || Number(range[1]) >= manyKeys))
    return says({ kind: 'large-request', tookMs, sizeBytes: Number(range[2]) });
  return says({ kind: tookMs >= 1000 ? 'stuck-request' : 'slow-request', tookMs });
}

function alarm(name: string, peer: string): Meaning {
  if (name !== 'NOSPACE' && name !== 'CORRUPT') return {};
  return says({ kind: 'alarm', alarm: name, peer: peer === '0' || peer === '' ? undefined : peer });
}

const knows = (id: string, urls: string): Meaning => ({
  identity: { peer: { id, url: /\w+:\/\/[^"\s,]+?:\d+/.exec(urls)?.[0] ?? '' } },
});

const changed = (change: Change, peer: string): Meaning =>
  says({ kind: 'membership', change, peer });

/** A slow answer looks like a difference of the clocks. */
const clockAhead = (peer: string, by: string, roundTrip = ''): Meaning =>
  msOf(roundTrip) > msOf(by) / 10 ? {} : says({ kind: 'clock-ahead', peer, byMs: msOf(by) });

const versionIn = (text: string): string => /^\d+\.\d+(?:\.\d+)?/.exec(text)?.[0] ?? '';

const started = (version: string, identity?: Identity): Meaning => ({
  statement: { kind: 'start', version: versionIn(version) },
  identity: { ...identity, version: versionIn(version) },
});

type Fields = (name: string) => string;

const refusal = (field: Fields): Meaning => rejected(field('remote-addr'), field('error'));
const lateHeartbeat = (field: Fields): Meaning =>
  says({ kind: 'late-heartbeat', tookMs: msOf(field('exceeded-duration')) });

const ofZap = new Map<string, (field: Fields) => Meaning>(
  Object.entries({
    'starting an etcd server': (field) => ({
      ...started(field('etcd-version'), {
        name: field('name'),
        electionMs: msOf(field('election-timeout')),
        initialCluster: field('initial-cluster'),
      }),
      startsCopy: field('force-new-cluster') === 'true' && field('data-dir').endsWith('-tmp'),
    }),
    'published local member to cluster through raft': (field) => ({
      statement: { kind: 'ready' },
      identity: {
        name: /^\{?(?:Name|name):\\?"?([^\s\\]+)/.exec(field('local-member-attributes'))?.[1],
      },
    }),

    'received signal; shutting down': () => says({ kind: 'signal' }),
    'closing etcd server': () => says({ kind: 'closing' }),
    'failed to verify flags': () => fatal('failed to verify flags'),
    'server error': (field) => fatal(field('error')),
    'lost TCP streaming connection with remote peer': (field) =>
      linkDown(field('remote-peer-id'), field('error')),
    'peer became inactive (message send to peer failed)': (field) =>
      linkDown(field('peer-id'), field('error')),
    'prober detected unhealthy status': (field) =>
      linkDown(field('remote-peer-id'), field('error'), true),
    'failed to get version': (field) => linkDown(field('remote-member-id'), field('error'), true),
    'peer became active': (field) => says({ kind: 'link-up', peer: field('peer-id') }),
    'rejected connection': refusal,
    'rejected connection on peer endpoint': refusal,
    'rejected connection on client endpoint': refusal,
    'slow fdatasync': (field) => says({ kind: 'slow-sync', tookMs: msOf(field('took')) }),
    'leader failed to send out heartbeat on time; took too long, leader is overloaded likely from slow disk':
      lateHeartbeat,
    'apply request took too long': (field) => slowRequest(field('took'), field('response')),
    'waiting for ReadIndex response took too long, retrying': () => says({ kind: 'waiting-read' }),
    'timed out waiting for read index response (local node might have slow network)': () =>
      says({ kind: 'waiting-read' }),
    'prober found high clock drift': (field) =>
      clockAhead(field('remote-peer-id'), field('clock-drift'), field('rtt')),
    'alarm raised': (field) => alarm(field('alarm'), field('from')),
    'message exceeded backend quota; raising alarm': () => alarm('NOSPACE', ''),
    'finished scheduled compaction': () => says({ kind: 'compacted' }),
    defragmenting: () => says({ kind: 'defragmenting' }),
    defragmented: () => says({ kind: 'defragmented' }),
    'finished defragmenting directory': () => says({ kind: 'defragmented' }),
    'added member': (field) => ({
      ...knows(field('added-peer-id'), field('added-peer-peer-urls')),
      ...changed('added', field('added-peer-id')),
    }),
    'added remote peer': (field) => knows(field('remote-peer-id'), field('remote-peer-urls')),
    'promote member': (field) => changed('promoted', field('promoted-member-id')),
    'removed member': (field) => changed('removed', field('removed-remote-peer-id')),
    'updated cluster version': (field) =>
      says({ kind: 'cluster-version', version: versionIn(field('to')) }),
  } satisfies Record<string, (field: Fields) => Meaning>),
);

/** raft begins its messages with the id of the member, in every format. */
const ofRaftNode = /^(?:raft\.node: |newRaft )?([\da-f]{12,16}) (?:\[[^\]]*\] )?/;

const leads = (leader: string, term: string, former?: string): Meaning =>
  says({ kind: 'leader', leader, term: Number(term), former });

const ofRaft: Patterns = [
  [
    /^is starting a new election at term (\d+)/,
    (term) => says({ kind: 'campaign', term: Number(term) }),
  ],
  [/^elected leader (\w+) at term (\d+)/, leads],
  [
    /^changed leader from (\w+) to (\w+) at term (\d+)/,
    (former, leader, term) => leads(leader, term, former),
  ],
  [/^lost leader (\w+)/, (leader) => says({ kind: 'lost-leader', leader })],
  [/^stepped down to follower since quorum/, () => says({ kind: 'stepped-down' })],
  [/^starts to transfer leadership|^received MsgTimeoutNow/, () => says({ kind: 'transfer' })],
  [
    /^ignored Msg(?:Pre)?Vote from|^received a Msg\w+ message with higher term/,
    () => says({ kind: 'heard-election' }),
  ],
];

/** etcd 3.4 by default, and older releases. In the journal, these lines have neither a time nor a level. */
const ofCapnslog: Patterns = [
  [
    /^(?:read-only range )?request ".*" with result "(.*)" took too long \((\S+)\) to execute$/,
    (response, took) => slowRequest(took, response),
  ],
  [
    /^(?:apply entries|(?:read-only range )?request ".*") took too long [[(]([\w.]+)/,
    (took) => slowRequest(took, ''),
  ],
  [/^etcd Version: (\S+)/, (version) => started(version)],
  [/^(?:re)?starting member (\w+) in cluster/, (self) => ({ self })],
  [
    /^name = (\S+)$|^published \{Name:(\S+)/,
    (name, published) => ({ identity: { name: name || published } }),
  ],
  [/^election = (\d+ms)$/, (timeout) => ({ identity: { electionMs: msOf(timeout) } })],
  [/^initial cluster = (\S+)$/, (initialCluster) => ({ identity: { initialCluster } })],
  [/^ready to serve client requests/, () => says({ kind: 'ready' })],
  [/^received \w+ signal, shutting down/, () => says({ kind: 'signal' })],
  [/^failed to (?:read|dial|write) (\w+) on [^(]*\((.*)\)/, (peer, error) => linkDown(peer, error)],
  [
    /^health check for peer (\w+) could not connect: (.*)|^cannot get the version of member (\w+) (.*)/,
    (peer, error, member, why) => linkDown(peer || member, error || why, true),
  ],
  [/^peer (\w+) became active/, (peer) => says({ kind: 'link-up', peer })],
  [/^rejected connection from "(\S+)" \(error (.*)/, rejected],
  [/^sync duration of (\S+), expected/, (took) => says({ kind: 'slow-sync', tookMs: msOf(took) })],
  [
    /^failed to send out heartbeat on time \(exceeded the \S+ timeout for ([^,)]+)/,
    (took) => says({ kind: 'late-heartbeat', tookMs: msOf(took) }),
  ],
  [
    /^(?:timed out )?waiting for (?:ReadIndex|read index) response/,
    () => says({ kind: 'waiting-read' }),
  ],
  [
    /^the clock difference against peer (\w+) is too high \[(\S+)/,
    (peer, by) => clockAhead(peer, by),
  ],
  [/^alarm (\w+) raised by peer (\w+)/, alarm],
  [/^applying raft message exceeded backend quota/, () => alarm('NOSPACE', '')],
  [/^finished scheduled compaction/, () => says({ kind: 'compacted' })],
  [/^starting to defragment/, () => says({ kind: 'defragmenting' })],
  [/^finished defragmenting/, () => says({ kind: 'defragmented' })],
  [
    /^added member (\w+) (\[.*\]) to cluster \w+$/,
    (peer, urls) => ({ ...knows(peer, urls), ...changed('added', peer) }),
  ],
  [/^added peer (\w+)$/, (peer) => knows(peer, '')],
  [/^promote member (\w+)/, (peer) => changed('promoted', peer)],
  [/^removed member (\w+)/, (peer) => changed('removed', peer)],
  [
    /^updated the cluster version from \S+ to (\S+)/,
    (to) => says({ kind: 'cluster-version', version: versionIn(to) }),
  ],
  [
    /^((?:the member has been permanently removed|cannot commit tx|(?:read|open) wal error|raft save state and entries error).*)/,
    fatal,
  ],
];

const unit = String.raw`(?:etcd(?![\w-]*(?:backup|defrag|snapshot))|k3s|k0s)[\w@.-]*\.service`;

const ofSystem: Patterns = [
  [
    new RegExp(
      `^${unit}: (?:Failed with result 'oom-kill'|A process of this unit has been killed by the OOM)|Killed process \\d+ \\((?:etcd|k3s-server)\\)`,
    ),
    () => says({ kind: 'exit', isOutOfMemory: true }),
  ],
  [
    new RegExp(`^${unit}: Main process exited, code=`),
    () => says({ kind: 'exit', isOutOfMemory: false }),
  ],
  [new RegExp(`^Stopping (?:${unit}|Lightweight Kubernetes)`), () => says({ kind: 'signal' })],
];
