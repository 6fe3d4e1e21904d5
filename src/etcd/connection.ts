import { connect, type ClientHttp2Session } from 'node:http2';
import { connect as connectSocket, isIP } from 'node:net';
import { codeOf, messageOf } from '../lib/errors.ts';
import { routeTo } from './route.ts';

/** PEM files; without `ca`, Node's certificate authorities are used. */
export interface Tls {
  readonly ca?: Buffer;
  readonly cert?: Buffer;
  readonly key?: Buffer;
  /** A name in the certificates of all members; default: each has its address. */
  readonly serverName?: string;
  /** Accepts any name in a certificate that is valid otherwise. */
  readonly checkServerIdentity?: () => undefined;
  /** Accepts any certificate. */
  readonly rejectUnauthorized?: false;
}

/** Begins the address of a unix socket, which is followed by its path. */
export const unixPrefix = 'unix:';

/** The path of a unix socket; undefined for `host:port`. */
export const socketPath = (address: string): string | undefined =>
  address.startsWith(unixPrefix) ? address.slice(unixPrefix.length) : undefined;

/** The options of a TLS connection to `host:port`. The name of an address must not be sent. */
export const tlsTo = (address: string, tls: Tls) => ({
  ...tls,
  // As in etcd and etcdctl, an intermediate authority is enough.
  allowPartialTrustChain: true,
  ...(isIP(new URL(`https://${address}`).hostname.replace(/^\[|\]$/g, '')) && { servername: '' }),
});

export interface Session {
  readonly http2: ClientHttp2Session;
  /** `host:port`, which every HTTP/2 request contains. */
  readonly authority: string;
  /** When the last bytes arrived, by `performance.now()`. */
  lastHeardMs: number;
  /** After GOAWAY, the last stream that the server processes. */
  lastStreamId: number;
  /** Number of open streams. */
  streams: number;
  /** Accepts no new streams, and is closed after the last open one. */
  retired: boolean;
}

/** Gets a session, or the reason why there is none. May be called immediately. */
export type Waiter = (session: Session | undefined, error: string, unsent?: 'closed') => void;

/**
 * A connection to one endpoint. The first call opens it, and reopens it without delay after a loss. It
 * counts as established once the server's SETTINGS frame arrives, because proxies and paused processes
 * accept TCP connections too.
 */
export interface Connection {
  /** The returned function cancels the request. */
  acquire(waiter: Waiter): () => void;
  /** Pending calls on the session, by default the current one, finish; new ones use another. */
  retire(session?: Session): void;
  /** Whether a new call would wait here, because the server allows no more streams. */
  isFull(): boolean;
  close(): void;
}

/** Then another attempt starts in parallel: a lost SYN is resent only after a second. */
const attemptMs = 1000;
const maxAttempts = 3;
const usualWindowBytes = 16 << 20;
/** The initial window of HTTP/2. */
export const smallWindowBytes = 65_535;
/** In MB. Above Node's default of 10 in unsent requests, it refuses the answers, as if etcd had failed. */
const maxSessionMemory = 1 << 20;

const closingCodes = new Set<unknown>(['ECONNREFUSED', 'ECONNRESET', 'EPIPE']);

/** `windowBytes` is the flow-control window: how much unread data the member may send. */
export function openConnection(
  address: string,
  tls?: Tls,
  windowBytes = usualWindowBytes,
): Connection {
  let current: Session | undefined;
  let attempts: ClientHttp2Session[] = [];
  let nextAttempt: NodeJS.Timeout | undefined;
  let waiters = new Set<Waiter>();
  const sessions = new Set<ClientHttp2Session>();

  return {
    acquire(waiter) {
      if (current !== undefined && usable(current.http2)) {
        waiter(current, '');
        return () => {};
      }
      current = undefined;
      waiters.add(waiter);
      if (attempts.length === 0) attempt();
      return () => {
        waiters.delete(waiter);
        if (waiters.size === 0) abandonAttempts();
      };
    },
    retire(session = current) {
      if (session === undefined) return;
      if (current === session) current = undefined;
      session.retired = true;
      if (session.streams === 0) session.http2.destroy();
    },
    isFull: () =>
      current !== undefined &&
      current.streams >= (current.http2.remoteSettings.maxConcurrentStreams ?? Infinity),
    close() {
      abandonAttempts();
      settle(undefined, 'the client was closed');
      for (const session of sessions) session.destroy();
    },
  };

  function attempt(): void {
    const path = socketPath(address);
    const route = routeTo(address);
    const options = { settings: { initialWindowSize: windowBytes }, maxSessionMemory };
    const http2 =
      path === undefined
        ? connect(`${tls === undefined ? 'http' : 'https'}://${address}`, {
            ...options,
            ...(tls && tlsTo(address, tls)),
            ...(route && { path: route.path }),
          })
        : connect('http://localhost', { ...options, createConnection: () => connectSocket(path) });
    let error = 'connection closed before the HTTP/2 handshake';
    let isClosed = true;
    const note = (cause: Error): void => {
      error = complaint(cause);
      isClosed = closingCodes.has(codeOf(cause));
    };
    sessions.add(http2);
    attempts.push(http2);
    const lost = (): void => {
      if (!sessions.delete(http2)) return;
      if (current?.http2 === http2) current = undefined;
      attempts = attempts.filter((other) => other !== http2);
      if (attempts.length > 0) return;
      const onRoute = route?.failure()?.reason;
      settle(undefined, onRoute ?? error, isClosed && onRoute === undefined ? 'closed' : undefined);
    };
    http2.on('error', note);
    http2.once('close', lost);
    // A missing client certificate is reported only after the TLS handshake, on the socket.
    http2.once('connect', (_session, socket) => {
      socket.once('error', (cause) => {
        note(cause);
        lost();
      });
    });
    http2.once('remoteSettings', () => {
      // The session may have been closed since the event was queued.
      if (!attempts.includes(http2) || !usable(http2)) return;
      attempts = attempts.filter((other) => other !== http2);
      http2.setLocalWindowSize(windowBytes);
      current = established(http2, address);
      settle(current, '');
      abandonAttempts();
    });
    clearTimeout(nextAttempt);
    nextAttempt = setTimeout(tryAgain, attemptMs);
  }

  function tryAgain(): void {
    if (attempts.length >= maxAttempts) attempts.shift()?.destroy();
    attempt();
  }

  function settle(session: Session | undefined, error: string, unsent?: 'closed'): void {
    clearTimeout(nextAttempt);
    const settled = waiters;
    waiters = new Set();
    for (const waiter of settled) waiter(session, error, unsent);
  }

  function abandonAttempts(): void {
    clearTimeout(nextAttempt);
    const abandoned = attempts;
    attempts = [];
    for (const http2 of abandoned) http2.destroy();
  }
}

interface Complaint extends Error {
  readonly reason?: string;
  /** The certificate of the wrong host. */
  readonly cert?: { readonly subjectaltname?: string };
}

/** Removes OpenSSL's file names and advice about Node's flags, and names the addresses in a certificate. */
function complaint(cause: Complaint): string {
  const { reason, cert: { subjectaltname: names } = {} } = cause;
  if (reason === undefined) return messageOf(cause).replace(/; if the root CA .*/, '');
  const isListed = names === undefined || reason.includes(names);
  return isListed ? reason : `${reason.replace(/:\s*[^:]*$/, '')}, but only ${names}`;
}

const usable = (http2: ClientHttp2Session): boolean => !http2.closed && !http2.destroyed;

function established(http2: ClientHttp2Session, authority: string): Session {
  const session = {
    http2,
    authority,
    lastHeardMs: performance.now(),
    lastStreamId: Number.POSITIVE_INFINITY,
    streams: 0,
    retired: false,
  };
  http2.on('goaway', (_code, lastStreamId) => (session.lastStreamId = lastStreamId));
  return session;
}
