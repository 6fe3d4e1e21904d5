import { connect, isIPv6 } from 'node:net';

const withinMs = 3000;

/**
 * Connects to `host:port` and returns the address of this machine on that connection; undefined if nothing answers,
 * as with the ports of members on another host.
 */
export function ownAddress(address: string): Promise<string | undefined> {
  const { hostname, port } = new URL(`tcp://${address}`);
  return new Promise((resolve) => {
    const socket = connect({ host: hostname.replaceAll(/[[\]]/g, ''), port: Number(port) });
    const end = (own?: string): void => {
      socket.destroy();
      resolve(own);
    };
    socket.setTimeout(withinMs, () => end());
    socket.once('connect', () => end(socket.localAddress));
    socket.once('error', () => end());
  });
}

/** A name or an address as it stands before `:port`. */
export const hostIn = (address: string): string => (isIPv6(address) ? `[${address}]` : address);
