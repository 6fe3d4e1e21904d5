/** The way to an address that this machine cannot reach by itself, such as that of a pod. */
export interface Route {
  /** A unix socket that leads there. */
  readonly path: string;
  /** Why it ended the latest connection, unless that reached its goal. */
  failure(): Failure | undefined;
}

export interface Failure {
  readonly reason: string;
  /** The way itself failed, so nothing is known about its goal. */
  readonly isOnTheWay: boolean;
}

/** Undefined for an address that is none of its business. */
export type Router = (host: string, port: number) => Route | undefined;

const routers = new Map<string, Router>();

/** Like an entry in the routing table, it holds for every connection of this process. It replaces one of the same name. */
export const addRouter = (name: string, router: Router): void => void routers.set(name, router);

/** Undefined if `host:port` is dialed directly. */
export function routeTo(address: string): Route | undefined {
  const [, host, port] = /^(.+):(\d+)$/.exec(address) ?? [];
  if (host === undefined) return undefined;
  return routers
    .values()
    .map((router) => router(host, Number(port)))
    .find(Boolean);
}
