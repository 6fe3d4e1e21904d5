import { type IncomingHttpHeaders, get as getPlain } from 'node:http';
import { get as getSecure } from 'node:https';
import { text } from 'node:stream/consumers';
import { socketPath, type Tls, tlsTo } from './connection.ts';
import { routeTo } from './route.ts';

export interface HttpAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** Reads what no gRPC call returns from a member's client port: `/metrics`, `/version`. */
export function getHttp(
  { address, tls }: { readonly address: string; readonly tls?: Tls },
  path: string,
  withinMs: number,
): Promise<HttpAnswer> {
  const signal = AbortSignal.timeout(withinMs);
  const socket = socketPath(address);
  const options = { signal, socketPath: socket ?? routeTo(address)?.path };
  return new Promise((resolve, reject) => {
    const request =
      tls === undefined
        ? getPlain(`http://${socket === undefined ? address : 'localhost'}${path}`, options)
        : getSecure(`https://${address}${path}`, { ...options, ...tlsTo(address, tls) });
    request.once('response', (response) => {
      const { statusCode: status = 0, headers } = response;
      text(response).then((body) => resolve({ status, headers, body }), reject);
    });
    request.once('error', reject);
  });
}
