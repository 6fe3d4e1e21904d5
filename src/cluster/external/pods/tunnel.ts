import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { WebSocket } from 'ws';
import { messageOf } from '../../../lib/errors.ts';
import { hostIn } from '../../../lib/own-address.ts';
import type { ApiServer } from './api-server.ts';
import { reasonIn } from './api.ts';

/** One connection to a port of a pod, through the API server and the kubelet. */
export interface Tunnel {
  /** Once it is open. It ends with the client. */
  carry(client: Socket): void;
  /** Ends when the runtime of the node has answered, whatever etcd does, or when the tunnel closes. */
  ping(): Promise<void>;
  close(): void;
}

export interface TunnelEvents {
  opened(): void;
  /** Bytes have come from the pod. */
  answered(): void;
  /** The pod has refused or reset the connection. */
  refused(): void;
  /** With a reason if Kubernetes has ended it, and not the pod or drill. */
  closed(reason?: string): void;
}

/** Each message begins with its channel. The first of each channel has only the port. */
const dataChannel = 0;
const closedWithoutGoodbye = 1006;
const opensWithinMs = 20_000;

/** `path` is that of the subresource `portforward`. */
export function openTunnel(server: ApiServer, path: string, on: TunnelEvents): Tunnel {
  const socket = openWebSocket(server, path);
  const greeted = new Set<number | undefined>();
  let client: Socket | undefined;
  let isWanted = true;
  let reason: string | undefined;
  const close = (): void => {
    isWanted = false;
    socket.terminate();
  };
  socket.once('open', on.opened);
  socket.on('message', (message: Buffer) => {
    const [channel] = message;
    if (!greeted.has(channel)) return void greeted.add(channel);
    if (channel !== dataChannel) return on.refused();
    on.answered();
    if (client?.write(message.subarray(1)) === false) socket.pause();
  });
  const refuse = async (response: IncomingMessage): Promise<void> => {
    reason = await reasonIn(response).catch(messageOf);
    socket.terminate();
  };
  socket.once('unexpected-response', (_request, response) => void refuse(response));
  socket.on('error', ({ message }) => (reason ??= message));
  socket.once('close', (code) => {
    const isBroken = code === closedWithoutGoodbye && isWanted;
    on.closed(isBroken ? (reason ?? 'the connection broke') : undefined);
    client?.destroySoon();
  });
  return {
    close,
    ping: () =>
      new Promise((resolve) => {
        const end = (): void => {
          socket.off('pong', end).off('close', end);
          resolve();
        };
        socket.on('pong', end).on('close', end).ping();
      }),
    carry(given) {
      client = given.once('close', close).on('drain', () => socket.resume());
      given.on('data', (chunk: Buffer) => {
        given.pause();
        socket.send(Buffer.concat([Buffer.of(dataChannel), chunk]), () => given.resume());
      });
    },
  };
}

function openWebSocket(server: ApiServer, path: string): WebSocket {
  const { socketPath, host, port, ca, headers } = server();
  const origin = socketPath ? `ws+unix:${socketPath}:` : `wss://${hostIn(host ?? '')}:${port}`;
  return new WebSocket(origin + path, 'v4.channel.k8s.io', {
    ca,
    headers,
    perMessageDeflate: false,
    handshakeTimeout: opensWithinMs,
  });
}
