import { unescape } from 'node:querystring';

/** Sends the user and password of an address as a header. `fetch` refuses such an address, and quotes it in its error. */
export async function fetchWithLogin(
  address: string | URL,
  { headers, ...request }: Omit<RequestInit, 'headers'> & { headers?: Record<string, string> },
): Promise<Response> {
  const { url, login } = splitLogin(address);
  return fetch(url, { ...request, headers: { ...headers, ...login } });
}

/** An address without its user and password, and the header that carries them. */
export function splitLogin(address: string | URL): { url: URL; login: Record<string, string> } {
  const url = new URL(address);
  // Unlike `decodeURIComponent`, this accepts a bare `%`.
  const [user, password] = [url.username, url.password].map((part) => unescape(part));
  url.username = url.password = '';
  const authorization = `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`;
  return { url, login: user || password ? { authorization } : {} };
}
