import { constants, type ClientHttp2Stream, type IncomingHttpHeaders } from 'node:http2';
import { messageOf } from '../lib/errors.ts';
import type { CallFailure } from './classify.ts';
import type { Session } from './connection.ts';
import { frameReader } from './frames.ts';

/** A pending call on a session. */
export interface RpcStream {
  send(framed: Buffer): void;
  /** Sends the last (or only) message. */
  end(framed: Buffer): void;
  /** Stops reading until `resume`. */
  pause(): void;
  resume(): void;
  /** No handler is called after this. */
  cancel(): void;
}

export interface RpcHandlers {
  readonly onMessage: (message: Buffer) => void;
  /** Called once at the end; `undefined` means OK. */
  onEnd(failure: CallFailure | undefined): void;
  /** A larger message ends the call before it takes that much memory. */
  readonly mostBytes?: number | undefined;
}

/** For a caller that takes the messages apart itself. */
interface ChunkHandlers extends Pick<RpcHandlers, 'onEnd'> {
  readonly onChunk: (chunk: Buffer) => void;
}

/** Opens a gRPC call without a deadline. `metadata` contains names and values in turn. */
export function openStream(
  session: Session,
  path: string,
  metadata: readonly string[],
  handlers: RpcHandlers | ChunkHandlers,
): RpcStream {
  let error = 'connection lost';
  let ended = false;
  const end = (failure: CallFailure | undefined): void => {
    if (ended) return;
    ended = true;
    handlers.onEnd(failure);
  };
  const stream = session.http2.request(headersOf(session, path, metadata));
  const readMessages = ({ onMessage, mostBytes = Number.POSITIVE_INFINITY }: RpcHandlers) =>
    frameReader(
      (message) => {
        if (!ended) onMessage(message);
      },
      (bytes) => {
        if (bytes <= mostBytes) return true;
        end({ kind: 'lost', message: `the answer is too large: ${bytes} bytes`, isTooLarge: true });
        stream.close(constants.NGHTTP2_CANCEL);
        return false;
      },
    );
  const onChunk = 'onChunk' in handlers ? handlers.onChunk : readMessages(handlers);
  session.streams += 1;
  stream.on('data', (chunk: Buffer) => {
    session.lastHeardMs = performance.now();
    if (!ended) onChunk(chunk);
  });
  stream.on('response', (headers) => {
    session.lastHeardMs = performance.now();
    const failure = failureOfHeaders(headers);
    if (failure !== undefined) end(failure === 'ok' ? undefined : failure);
  });
  stream.on('trailers', (headers) => {
    const failure = failureOfStatus(headers);
    const settle = (): void => end(failure === 'ok' ? undefined : failure);
    // While the stream is paused, the status arrives before the last messages.
    if (stream.isPaused() || stream.readableLength > 0) stream.once('end', settle);
    else settle();
  });
  stream.on('error', (cause) => (error = messageOf(cause)));
  stream.on('close', () => {
    end(failureOfClose(session, stream, error));
    session.streams -= 1;
    if (session.retired && session.streams === 0) session.http2.destroy();
  });
  return {
    send: (framed) => void stream.write(framed),
    end: (framed) => void stream.end(framed),
    pause: () => void stream.pause(),
    resume: () => void stream.resume(),
    cancel: () => {
      ended = true;
      stream.close(constants.NGHTTP2_CANCEL);
    },
  };
}

/** A flat list, because an object makes each call a quarter slower. */
const headersOf = (session: Session, path: string, metadata: readonly string[]): string[] => [
  ':method',
  'POST',
  ':scheme',
  session.http2.encrypted === true ? 'https' : 'http',
  ':authority',
  session.authority,
  ':path',
  path,
  'content-type',
  'application/grpc',
  'te',
  'trailers',
  ...metadata,
];

/** The first headers end the call only if they contain a status, or are not from gRPC. */
function failureOfHeaders(headers: IncomingHttpHeaders): CallFailure | 'ok' | undefined {
  if (headers['grpc-status'] !== undefined) return failureOfStatus(headers);
  const status: unknown = headers[':status'];
  if (status === 200) return undefined;
  return { kind: 'lost', message: `HTTP status ${String(status)} instead of a gRPC answer` };
}

function failureOfStatus(headers: IncomingHttpHeaders): CallFailure | 'ok' {
  const code = Number(headers['grpc-status'] ?? Number.NaN);
  if (code === 0) return 'ok';
  if (!Number.isInteger(code))
    return { kind: 'lost', message: 'the answer ended without a status' };
  return { kind: 'status', code, message: decodeMessage(String(headers['grpc-message'] ?? '')) };
}

/** gRPC percent-encodes messages. */
function decodeMessage(encoded: string): string {
  try {
    return decodeURIComponent(encoded);
  } catch {
    return encoded;
  }
}

function failureOfClose(session: Session, stream: ClientHttp2Stream, message: string): CallFailure {
  // A stream gets its id when its first frame is sent, so this one was not.
  if (stream.id === undefined) return { kind: 'never-sent', message };
  const refused =
    stream.rstCode === constants.NGHTTP2_REFUSED_STREAM || stream.id > session.lastStreamId;
  return { kind: refused ? 'refused' : 'lost', message };
}
