import { once } from 'node:events';
import { type IncomingMessage, type ServerResponse, createServer } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { DrillError, codeOf, messageOf } from './errors.ts';

export interface PageResponse {
  readonly status: number;
  readonly type: 'text/html' | 'text/plain';
  readonly body: string;
}

export interface Listener {
  readonly address: string;
  /** 0 for any. */
  readonly port: number;
}

/** Serves pages whose addresses have a token, so browsers neither cache them nor name them to other sites. */
export async function servePages(
  respond: (request: IncomingMessage) => Promise<PageResponse>,
  { address, port }: Listener,
  tls?: { readonly cert: Buffer; readonly key: Buffer },
): Promise<{ readonly port: number } & AsyncDisposable> {
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { status, type, body } = await respond(request).catch((error: unknown) =>
      plainAnswer(500, messageOf(error)),
    );
    response.writeHead(status, {
      'content-type': `${type}; charset=utf-8`,
      'cache-control': 'no-store',
      'referrer-policy': 'no-referrer',
      'x-content-type-options': 'nosniff',
    });
    response.end(body);
  };
  const server = tls ? createSecureServer(tls) : createServer();
  server.on('request', (request, response) => void answer(request, response));
  await once(server.listen(port, address), 'listening').catch((error: unknown) => {
    throw cannotListen({ address, port }, error);
  });
  return {
    port: (server.address() as AddressInfo).port,
    async [Symbol.asyncDispose]() {
      server.close();
      server.closeAllConnections();
    },
  };
}

export const pageAnswer = (body: string): PageResponse => ({
  status: 200,
  type: 'text/html',
  body,
});

export const plainAnswer = (status: number, body: string): PageResponse => ({
  status,
  type: 'text/plain',
  body,
});

const cannotListen = ({ address, port }: Listener, error: unknown): DrillError =>
  new DrillError(
    codeOf(error) === 'EADDRINUSE'
      ? `Cannot listen on ${address}:${port}: the port is in use. Choose another one with \`--port\`, or 0 for any.`
      : `Cannot listen on ${address}:${port}: ${messageOf(error)}. Choose another address or \`--port\`.`,
    undefined,
    error,
  );
