import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { addRouter, type Failure, type Route, routeTo } from '../../../etcd/route.ts';
import { remembered } from '../../../lib/remembered.ts';
import { type ApiServer, apiServerOf, socketFolder } from './api-server.ts';
import { pathOf, type PodName } from './api.ts';
import { openTunnel, type Tunnel } from './tunnel.ts';

/** Is told when Kubernetes, and not etcd, has refused or ended a connection to a pod. */
type Listener = (reason: string) => void;

const listenersOf = remembered((_pod: string) => new Set<Listener>());

const openTo = remembered((_pod: string) => new Set<Tunnel>());

/** One round trip on the way to a pod, if a tunnel is open. */
export const pingPod = async (pod: PodName): Promise<void> =>
  openTo(pathOf(pod)).values().next().value?.ping();

export function onForwardFailure(pod: PodName, listener: Listener): Disposable {
  const listeners = listenersOf(pathOf(pod)).add(listener);
  return { [Symbol.dispose]: () => void listeners.delete(listener) };
}

/**
 * Leads connections of this process to a pod: those to its IP address, and to every name that begins with its own, as
 * `etcd-0.etcd.shop.svc` does. Each connection opens a new tunnel, so clients reconnect to a replaced pod.
 */
export async function forwardPorts(pod: PodName, podIp: string | undefined): Promise<void> {
  const server = await apiServerOf(pod.context);
  const routeOf = remembered((port: number) => openRoute(server, pod, port));
  addRouter(pathOf(pod), (host, port) =>
    host === podIp || host.split('.')[0] === pod.name ? routeOf(port) : undefined,
  );
}

/** An address at which other programs of this machine reach `address`, until drill ends. */
export async function sharedAddress(address: string): Promise<string> {
  const route = routeTo(address);
  if (route === undefined) return address;
  const server = createServer((client) => pipeline(client, connect(route.path), client, ignore));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** While a pod is down, clients ask much more often than an API server should be asked. */
const retriesEveryMs = 250;
const spareMs = 5000;
let routes = 0;

/** A tunnel takes several round trips to open. If its client has given up by then, the next one gets it. */
function openRoute(server: ApiServer, pod: PodName, port: number): Route {
  const waiting = new Set<Socket>();
  const opening = new Set<Tunnel>();
  const spare = new Set<Tunnel>();
  let failure: Failure | undefined;
  let triedMs = 0;

  const match = (): void => {
    for (const client of waiting) {
      const [tunnel] = spare;
      if (tunnel === undefined) break;
      spare.delete(tunnel);
      waiting.delete(client);
      tunnel.carry(client);
    }
  };
  const addTunnel = (): void => {
    const tunnel = openTunnel(server, `${pathOf(pod)}/portforward?ports=${port}`, {
      opened() {
        opening.delete(tunnel);
        spare.add(tunnel);
        openTo(pathOf(pod)).add(tunnel);
        match();
        setTimeout(() => spare.has(tunnel) && tunnel.close(), spareMs);
      },
      answered: () => (failure = undefined),
      refused: () =>
        (failure = {
          reason: `nothing answers on port ${port} of the pod ${pod.name}`,
          isOnTheWay: false,
        }),
      closed(reason) {
        spare.delete(tunnel);
        openTo(pathOf(pod)).delete(tunnel);
        if (reason !== undefined) {
          failure = {
            reason: `Kubernetes does not forward to ${pod.name}: ${reason}`,
            isOnTheWay: true,
          };
          for (const listener of listenersOf(pathOf(pod))) listener(reason);
        }
        if (opening.delete(tunnel)) waiting.values().next().value?.destroy();
      },
    });
    opening.add(tunnel);
  };
  const accept = (client: Socket): void => {
    client.on('error', ignore).once('close', () => waiting.delete(client));
    if (failure !== undefined && performance.now() < triedMs + retriesEveryMs)
      return void client.destroy();
    triedMs = performance.now();
    waiting.add(client);
    match();
    if (waiting.size > opening.size) addTunnel();
  };
  const path = join(socketFolder(), `port-${++routes}`);
  createServer(accept).listen(path);
  return { path, failure: () => failure };
}

/** The other end sees the connection close. */
const ignore = (): void => undefined;
