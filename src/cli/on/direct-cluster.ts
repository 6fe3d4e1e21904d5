import { existsSync, statSync } from 'node:fs';
import { endpointPattern } from '../../etcd/endpoint.ts';

const kinds = ['ssh', 'compose', 'docker', 'k8s'] as const;

/** A cluster that is named by where it runs, and not by a file. */
export interface DirectCluster {
  readonly kind: (typeof kinds)[number];
  /** What follows the colon. */
  readonly where: string;
}

/** Reads `ssh:HOST,…` and the like. A file of that name wins. */
export function directCluster(name: string | undefined): DirectCluster | undefined {
  const kind = kinds.find((each) => name?.startsWith(`${each}:`));
  if (name === undefined || kind === undefined || isFile(name)) return undefined;
  // `ssh` needs the scheme of `ssh://root@etcd-1:2222`.
  return { kind, where: name.startsWith('ssh://') ? name : name.slice(kind.length + 1) };
}

/** Whether client ports stand where a cluster is expected. */
export const areEndpoints = (name: string): boolean =>
  !isFile(name) &&
  directCluster(name) === undefined &&
  namesIn(name).length > 0 &&
  namesIn(name).every((each) => endpointPattern.test(each));

export const namesIn = (list: string): string[] => [
  ...new Set(list.split(/[\s,]+/).filter(Boolean)),
];

const isFile = (path: string): boolean => existsSync(path) && !statSync(path).isDirectory();
