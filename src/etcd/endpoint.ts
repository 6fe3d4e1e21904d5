import { unixPrefix } from './connection.ts';

/** Where a client port is. */
export interface Endpoint {
  readonly scheme: 'http' | 'https';
  /** `host:port`, or `unix:/path`. */
  readonly address: string;
}

/** `host:port`, a URL, or `unix:///path`. */
export const endpointPattern =
  /^((https?|HTTPS?):\/\/)?([^\s/:,@[\]]+|\[[\da-fA-F:.]+(%[\w.-]+)?\]):\d+\/?$|^unix:\/*[^/].*$/;

/** Reads an endpoint that matches `endpointPattern`. */
export function endpointOf(text: string, usual: Endpoint['scheme']): Endpoint {
  if (text.startsWith(unixPrefix))
    return { scheme: 'http', address: text.replace(/^unix:(\/\/)?/, unixPrefix) };
  const [, scheme = usual, address = ''] = /^(?:(\w+):\/\/)?(.*?)\/?$/.exec(text) ?? [];
  return { scheme: scheme.toLowerCase() === 'https' ? 'https' : 'http', address };
}

/** The opposite of `endpointOf`. */
export const endpointText = ({ scheme, address }: Endpoint): string =>
  address.startsWith(unixPrefix) ? address : `${scheme}://${address}`;

/** Older releases accept any host in brackets; Node, like newer ones, only IPv6 addresses. */
export const withoutBrackets = (url: string): string => url.replace(/\[([^:]*)\]/, '$1');

/** Whether `host:port` leads to the machine that uses it, whichever that is. */
export const isOwnAddress = (address: string): boolean =>
  address.startsWith(unixPrefix) || isLoopback(address) || isWildcard(address);

/** Whether clients on other machines cannot use the addresses that a member announces. */
export const announcesItself = ({
  clientUrls,
}: {
  readonly clientUrls: readonly string[];
}): boolean =>
  clientUrls.length > 0 && clientUrls.every((url) => isOwnAddress(endpointOf(url, 'http').address));

export const isLoopback = (address: string): boolean =>
  /^(localhost|127\.[\d.]+|\[::1\]):\d+$/i.test(address);

/** Listens on every address of its machine. */
export const isWildcard = (address: string): boolean => /^(0\.0\.0\.0|\[::\]):\d+$/.test(address);
