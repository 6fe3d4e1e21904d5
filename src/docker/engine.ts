import type Docker from 'dockerode';

export interface Engine {
  readonly docker: Docker;
  /** How it was found, for messages: `DOCKER_HOST tcp://…`, `context "x"`, `/var/run/docker.sock`. */
  readonly source: string;
  readonly version: string;
  /** As Go names it: `amd64`, `arm64`. */
  readonly architecture: string;
  readonly kernel: string;
  readonly cpus: number;
  readonly memoryBytes: number;
  /** Where it keeps images, containers and volumes, on its host. */
  readonly dataRoot: string;
  readonly cgroupVersion: 1 | 2;
  /** How far its clock is ahead of drill's, at least; negative if it is behind. Absent if they agree. */
  readonly clockAheadMs?: number;
  /** It is rootless or maps users, so no container has rights on its host. */
  readonly unprivileged: boolean;
  /** How drill reaches the members of a cluster. */
  readonly location:
    | { readonly kind: 'local' }
    /** drill runs in this container of the engine, and joins the network of each cluster. */
    | { readonly kind: 'beside'; readonly container: string }
    /** On another host, with its name or address. */
    | { readonly kind: 'remote'; readonly address: string };
  /** Address of its host on which client ports are published; default: loopback. */
  readonly publish?: string;
  /** For the network of a cluster, e.g. `10.99.0.0/24`; default: Docker's choice. */
  readonly subnet?: string;
}

/** Runs a set-up step, and prints its title and how long it took. */
export type Announce = <T>(title: string, task: () => Promise<T>) => Promise<T>;

export interface EtcdImage {
  /** Image id or digest reference. */
  readonly reference: string;
  /** As `etcd --version` prints it, e.g. `3.7.3`. */
  readonly version: string;
  /** Where it came from, e.g. `go:3.7.3`, `deb:trixie`, `registry:<ref>`, `dir:<path>`. */
  readonly source: string;
  /** Why it is not the default version; shown at the start and in the report. */
  readonly notice?: string;
}

export const labels = {
  /** Id of the run that owns the resource; `drill clean` finds it by this. */
  run: 'io.etcd-drill.run',
  drill: 'io.etcd-drill.drill',
  /** What the resource is: `image`, `probe`, `sidecar`, `etcd`, … */
  kind: 'io.etcd-drill.kind',
  member: 'io.etcd-drill.member',
  /** Sidecars: the member's zone, where the cluster's spec names zones. */
  zone: 'io.etcd-drill.zone',
  /** etcd containers with temporary settings: their normal command line, as JSON. */
  usual: 'io.etcd-drill.usual',
  /** Images and etcd containers: where etcd came from, e.g. `go:3.7.3`. */
  source: 'io.etcd-drill.source',
  /** Images: the recipe; an image is built once per recipe. */
  recipe: 'io.etcd-drill.recipe',
  /** Images and etcd containers: the version that `etcd --version` prints. */
  version: 'io.etcd-drill.version',
} as const;

/** The time by the engine's clock, which dates its events and containers. */
export const engineNowMs = ({ clockAheadMs = 0 }: Engine): number => Date.now() + clockAheadMs;
