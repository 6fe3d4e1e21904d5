import type Docker from 'dockerode';
import pTimeout from 'p-timeout';
import { hostname, release } from 'node:os';
import { existsSync, readFileSync } from 'node:fs';
import { z } from 'zod';
import { createDockerClient } from './docker-client.ts';
import type { EngineAddress } from './endpoint.ts';
import type { Engine } from './engine.ts';

export type EngineReply =
  | { readonly state: 'answered'; readonly engine: Engine }
  | { readonly state: 'silent'; readonly cause: Error };

const answerWithinMs = 15_000;

/** Connects to an engine and reads its version and platform; any failure is the `cause`. */
export async function queryEngine(address: EngineAddress): Promise<EngineReply> {
  const docker = await createDockerClient(address.endpoint);
  try {
    const askedMs = Date.now();
    const info = await pTimeout(docker.info(), {
      milliseconds: answerWithinMs,
      message: `no answer within ${answerWithinMs / 1000} s`,
    });
    const parsed = infoSchema.parse(info);
    const toldMs = Date.parse(parsed.SystemTime ?? '');
    // The engine read its clock during the request, so only a time outside that span proves a difference.
    const clockAheadMs = toldMs - Math.min(Math.max(toldMs, askedMs), Date.now());
    const engine = describe(docker, address, parsed, await ownContainer(docker));
    return { state: 'answered', engine: clockAheadMs ? { ...engine, clockAheadMs } : engine };
  } catch (error) {
    return { state: 'silent', cause: error instanceof Error ? error : new Error(String(error)) };
  }
}

/** The part of `GET /info` that drill reads. */
const infoSchema = z.object({
  Name: z.string(),
  ServerVersion: z.string(),
  SystemTime: z.string().optional(),
  Architecture: z.string(),
  KernelVersion: z.string(),
  NCPU: z.number(),
  MemTotal: z.number(),
  DockerRootDir: z.string().default('/var/lib/docker'),
  CgroupVersion: z.enum(['1', '2']).default('1'),
  SecurityOptions: z.array(z.string()).nullish(),
});

type Info = z.infer<typeof infoSchema>;

function describe(
  docker: Docker,
  { endpoint, source }: EngineAddress,
  info: Info,
  container: string | undefined,
): Engine {
  const location = (): Engine['location'] => {
    if (container !== undefined) return { kind: 'beside', container };
    const sameHost = info.Name === hostname() && info.KernelVersion === release();
    return endpoint.kind === 'unix' || sameHost
      ? { kind: 'local' }
      : { kind: 'remote', address: endpoint.host };
  };
  return {
    docker,
    source,
    version: info.ServerVersion,
    architecture: goArchitectures[info.Architecture] ?? info.Architecture,
    kernel: info.KernelVersion,
    cpus: info.NCPU,
    memoryBytes: info.MemTotal,
    dataRoot: info.DockerRootDir,
    cgroupVersion: info.CgroupVersion === '2' ? 2 : 1,
    unprivileged: /name=(rootless|userns)/.test(String(info.SecurityOptions)),
    location: location(),
  };
}

const goArchitectures: Readonly<Record<string, string>> = { x86_64: 'amd64', aarch64: 'arm64' };

/**
 * The container that drill runs in, if it belongs to this engine: a CI job with the engine's socket. Undefined if it
 * uses the network of the host, where loopback ports can be reached.
 */
export async function ownContainer(
  docker: Pick<Docker, 'getContainer'>,
  mountsFile = '/proc/self/mountinfo',
): Promise<string | undefined> {
  if (!existsSync(mountsFile)) return undefined; // macOS
  const id = containerId(readFileSync(mountsFile, 'utf8'));
  if (id === undefined) return undefined;
  try {
    const { HostConfig } = await docker.getContainer(id).inspect();
    const [kind, other] = (HostConfig.NetworkMode ?? '').split(':');
    if (kind === 'host') return undefined;
    return kind === 'container' ? other : id;
  } catch {
    return undefined; // a container of another engine
  }
}

/** Docker and Podman mount `/etc/hostname` from the container's own folder. */
export const containerId = (mounts: string): string | undefined =>
  /\/(?:overlay-)?containers\/([0-9a-f]{64})\/\S* \/etc\/(?:hostname|hosts) /.exec(mounts)?.[1];
