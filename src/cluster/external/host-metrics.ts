import { endpointOf } from '../../etcd/endpoint.ts';
import type { HttpAnswer } from '../../etcd/get-http.ts';
import { type EtcdInvocation, urlsIn } from '../../etcd/settings.ts';
import { quoted } from '../../lib/advice.ts';
import type { Session } from '../session.ts';

/** A host may have neither curl nor wget. With HTTP/1.0, the answer is not chunked, and ends with the connection. */
const request = String.raw`exec 3<>"/dev/tcp/$1/$2" && printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3 && cat <&3`;

/**
 * A way to read the metrics of a member from its own host, where `--listen-metrics-urls` is often on loopback. Undefined
 * unless its client port serves none, as with k3s, and such a URL is without TLS.
 */
export function metricsOnHost(
  session: Pick<Session, 'must'>,
  invocation: EtcdInvocation,
): (() => Promise<HttpAnswer>) | undefined {
  const url = urlsIn(invocation, 'listen-metrics-urls').find((each) => each.startsWith('http://'));
  if (url === undefined || urlsIn(invocation, 'listen-client-http-urls').length === 0)
    return undefined;
  const [, host = '', port = ''] =
    /^\[?(.*?)\]?:(\d+)$/.exec(endpointOf(url, 'http').address) ?? [];
  const script = ['timeout', '5', 'bash', '-c', request, 'bash', host, port].map(quoted).join(' ');
  return async () => answerIn(await session.must(script, 30_000));
}

function answerIn(text: string): HttpAnswer {
  const [head = '', body = ''] = text.split('\r\n\r\n', 2);
  const [, date] = /^date: (.*)$/im.exec(head) ?? [];
  return { status: Number(head.split(' ')[1]), headers: { date }, body };
}
