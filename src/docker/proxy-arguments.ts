import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { isLoopback } from '../etcd/endpoint.ts';
import { configFolder, readJson } from './docker-context.ts';

const variables = { httpProxy: 'http_proxy', httpsProxy: 'https_proxy', noProxy: 'no_proxy' };

const configSchema = z.object({
  proxies: z.record(z.string(), z.record(z.string(), z.string())).default({}),
});

/**
 * The user's proxy as build arguments: that of Docker's `config.json`, or else that of the environment. Docker keeps
 * these arguments out of the image and its history.
 */
export function proxyArguments(env: NodeJS.ProcessEnv): Record<string, string> {
  const file = join(configFolder(env), 'config.json');
  const configured = existsSync(file) ? readJson(file, configSchema).proxies['default'] : undefined;
  const found = Object.entries(variables).map(([field, name]) => [
    name,
    configured?.[field] ?? ifReachable(env[name] ?? env[name.toUpperCase()]),
  ]);
  return Object.fromEntries(found.filter(([, value]) => value !== undefined));
}

/** A build has its own loopback, where no proxy of this machine listens. */
function ifReachable(proxy: string | undefined): string | undefined {
  const host = URL.parse(proxy ?? '')?.hostname;
  return isLoopback(`${host}:0`) ? undefined : proxy;
}
