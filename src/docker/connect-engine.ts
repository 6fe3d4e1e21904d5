import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { TimeoutError } from 'p-timeout';
import { DrillError } from '../lib/errors.ts';
import type { Engine } from './engine.ts';
import { type EngineReply, queryEngine } from './query-engine.ts';
import { contextAddress, currentContext } from './docker-context.ts';
import { type EngineAddress, parseEndpoint } from './endpoint.ts';
import { homeFolder } from './home-folder.ts';
import { readTls } from './tls.ts';

export interface ConnectOptions {
  readonly env: NodeJS.ProcessEnv;
}

/**
 * Connects to the engine in `DOCKER_HOST`, else in the Docker context, else at a default socket. A
 * configured engine that does not answer is an error: drill never falls back to another one.
 */
export async function connectEngine(options: ConnectOptions): Promise<Engine> {
  const found = await findEngine(options);
  if (found.state === 'answered') return found.engine;
  throw new DrillError(
    found.slow ??
      'No Docker Engine is running on this machine. Run `drill setup` to install and start one ' +
        '(Debian and Ubuntu, as root), install Docker Engine 20.10 or newer, or set DOCKER_HOST.',
  );
}

/** Like `connectEngine`, but returns `none` if no engine is configured and none answers. One may be `slow`. */
export async function findEngine(
  { env }: ConnectOptions,
  addresses = engineAddress(env),
): Promise<{ state: 'answered'; engine: Engine } | { state: 'none'; slow?: string }> {
  const candidates =
    addresses.kind === 'configured' ? [addresses.address] : addresses.defaultSockets;
  const failures: Failure[] = [];
  for (const address of candidates) {
    const reply = await queryEngine(address);
    if (reply.state === 'answered') return reply;
    failures.push({ ...reply, source: address.source });
  }
  const failure = addresses.kind === 'configured' ? failures[0] : failures.find(isForbidden);
  if (failure) throw new DrillError(failureMessage(failure), undefined, failure.cause);
  const slow = failures.find(isSlow);
  return { state: 'none', ...(slow && { slow: failureMessage(slow) }) };
}

type Failure = Extract<EngineReply, { state: 'silent' }> & { readonly source: string };

const isForbidden = ({ cause }: Failure): boolean => 'code' in cause && cause.code === 'EACCES';

const isSlow = ({ cause }: Failure): boolean => cause instanceof TimeoutError;

function failureMessage(failure: Failure): string {
  const { source, cause } = failure;
  if (isForbidden(failure))
    return (
      `No permission to use ${source}: ${cause.message}. Add this user to the group "docker" ` +
      '(`sudo usermod -aG docker $USER`, then log in again), or run as root.'
    );
  if (isSlow(failure))
    return `${source} does not answer: ${cause.message}. Its machine may be overloaded: try again, or restart that engine.`;
  return `${source} does not answer: ${cause.message}. Start that engine, or choose another with DOCKER_HOST or DOCKER_CONTEXT.`;
}

/** The engine in `DOCKER_HOST` or a Docker context, or the default sockets to try in order. */
type EngineAddresses =
  | { readonly kind: 'configured'; readonly address: EngineAddress }
  | { readonly kind: 'default'; readonly defaultSockets: readonly EngineAddress[] };

/** Reads the environment as the `docker` command does: `DOCKER_HOST` overrides any context. */
export function engineAddress(env: NodeJS.ProcessEnv): EngineAddresses {
  if (env['DOCKER_HOST'])
    return { kind: 'configured', address: hostAddress(env['DOCKER_HOST'], env) };
  const context = currentContext(env);
  if (context !== undefined) return { kind: 'configured', address: contextAddress(context, env) };
  return { kind: 'default', defaultSockets: defaultSockets(env) };
}

function hostAddress(host: string, env: NodeJS.ProcessEnv): EngineAddress {
  const secured = Boolean(env['DOCKER_TLS_VERIFY'] || env['DOCKER_TLS']);
  const tls = secured
    ? readTls(certificateFolder(env), Boolean(env['DOCKER_TLS_VERIFY']))
    : undefined;
  const endpoint = parseEndpoint(host, tls);
  if (endpoint === undefined)
    throw new DrillError(
      `DOCKER_HOST=${host} is not a supported address. ` +
        'Use unix:///path/to/docker.sock, tcp://host:port or ssh://user@host.',
    );
  return { endpoint, source: `DOCKER_HOST=${host}` };
}

const certificateFolder = (env: NodeJS.ProcessEnv): string =>
  env['DOCKER_CERT_PATH'] || env['DOCKER_CONFIG'] || join(homeFolder(env), '.docker');

function defaultSockets(env: NodeJS.ProcessEnv): EngineAddress[] {
  const home = homeFolder(env);
  const paths = [
    '/var/run/docker.sock',
    ...(env['XDG_RUNTIME_DIR'] ? [join(env['XDG_RUNTIME_DIR'], 'docker.sock')] : []),
    join(home, '.docker/run/docker.sock'),
  ];
  return paths
    .filter((path) => existsSync(path))
    .map((socketPath) => ({ endpoint: { kind: 'unix', socketPath }, source: socketPath }));
}
