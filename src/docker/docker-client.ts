import { type Agent, Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import type Docker from 'dockerode';
import { usualDeadlines, withDeadlines } from './deadlines.ts';
import type { Endpoint } from './endpoint.ts';
import { SshAgent } from './ssh-agent.ts';

/** A Docker API client for an endpoint; it connects with the first request. */
export async function createDockerClient(
  endpoint: Endpoint,
  deadlines = usualDeadlines,
): Promise<Docker> {
  // Imported lazily: it takes 180 ms, and many commands need no engine.
  const { default: DockerClient } = await import('dockerode');
  const options: ClientOptions = { ...withoutEnvironment, ...clientOptions(endpoint) };
  return withDeadlines(new DockerClient(options), deadlines);
}

interface ClientOptions {
  readonly socketPath?: string | undefined;
  readonly protocol?: 'http' | 'https';
  readonly host?: string | undefined;
  readonly port?: number | undefined;
  readonly agent?: Agent;
}

/** Overrides what dockerode reads from DOCKER_HOST and DOCKER_CERT_PATH. */
const withoutEnvironment = {
  host: undefined,
  port: undefined,
  protocol: 'http',
  pathPrefix: '/',
  username: undefined,
  ca: undefined,
  cert: undefined,
  key: undefined,
} as const;

function clientOptions(endpoint: Endpoint): ClientOptions {
  switch (endpoint.kind) {
    case 'unix':
      return { socketPath: endpoint.socketPath };
    case 'ssh':
      return { host: 'engine', port: 80, agent: new SshAgent(endpoint.destination) };
    case 'tcp': {
      const { host, port, tls } = endpoint;
      if (tls === undefined) return { host, port, agent: new HttpAgent({ keepAlive: true }) };
      const { verify, ...files } = tls;
      const agent = new HttpsAgent({ ...files, rejectUnauthorized: verify, keepAlive: true });
      return { protocol: 'https', host, port, agent };
    }
  }
}
