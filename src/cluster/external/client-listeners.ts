import { isIP } from 'node:net';
import { endpointOf, isWildcard } from '../../etcd/endpoint.ts';
import { type EtcdInvocation, urlsIn } from '../../etcd/settings.ts';
import type { Listener } from '../fault.ts';

/** Where etcd listens for clients. Empty if that is not set. */
export function clientListenersOf(invocation: EtcdInvocation): Listener[] {
  return urlsIn(invocation, 'listen-client-urls').flatMap((url) => {
    if (!/^https?:.*:\d+\/?$/.test(url)) return [];
    const { address } = endpointOf(url.replace('//localhost:', '//127.0.0.1:'), 'http');
    const [, ip = '', port] = /^\[?(.*?)\]?:(\d+)$/.exec(address) ?? [];
    return { port: Number(port), ...(isIP(ip) !== 0 && !isWildcard(address) && { ip }) };
  });
}
