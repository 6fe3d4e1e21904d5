import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { connect } from 'node:tls';
import type { EtcdTarget } from '../etcd/client.ts';
import { getHttp } from '../etcd/get-http.ts';

export interface MetricsServer extends AsyncDisposable {
  /** `host:port` */
  readonly address: string;
}

/** The members by name. The map may change while it is served. */
export type Targets = ReadonlyMap<string, Pick<EtcdTarget, 'address' | 'tls'>>;

const withinMs = 4000;

/**
 * Serves the metrics of each member on loopback, so that Prometheus needs neither certificates nor tunnels: `/now/m1`
 * as they are, but with earlier changes of the leader, and `/before/m1` as they were at the first request, which is a
 * healthy neighbour without load. `/certificate/m1` has what blackbox_exporter says about its certificate, and
 * `/timers` what `timers` returns.
 */
export async function serveMetrics(
  targets: Targets,
  timers = (): string => '',
): Promise<MetricsServer> {
  const before = new Map<string, string>();
  const members = [...targets.keys()];
  const first = new Map<string, { readonly start: string; readonly changes: number }>();
  const read = async (name: string): Promise<string | undefined> => {
    const target = targets.get(name);
    const answer = target && (await getHttp(target, '/metrics', withinMs).catch(() => undefined));
    if (answer?.status !== 200) return undefined;
    const start = /^process_start_time_seconds .*/m.exec(answer.body)?.[0] ?? '';
    const seen = first.get(name) ?? {
      start,
      changes: earlierChanges(answer.body, members.indexOf(name)),
    };
    first.set(name, seen);
    return seen.start === start ? withEarlierChanges(answer.body, seen.changes) : answer.body;
  };
  const answer = async (path: string): Promise<string | undefined> => {
    const [, when, name = ''] = path.split('/');
    if (when === 'timers') return timers();
    if (when === 'now') return read(name);
    if (when === 'certificate') return expiryMetric(targets.get(name)).catch(() => undefined);
    const body = before.get(name) ?? (await read(name));
    if (body !== undefined) before.set(name, body);
    return body;
  };
  const respond = async (path: string, response: ServerResponse): Promise<void> => {
    const body = await answer(path);
    // As from a member that is down: without an answer.
    if (body === undefined) response.destroy();
    else response.setHeader('content-type', 'text/plain; version=0.0.4').end(body);
  };
  const server = createServer((request, response) => void respond(request.url ?? '', response));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      server.close();
    },
  };
}

/**
 * How often a member seems to have seen the leader change before. A new cluster hides rules that take the restart of an old
 * member for many changes. The leader has the fewest, because it restarts last.
 */
const earlierChanges = (body: string, index: number): number =>
  /^etcd_server_is_leader 1$/m.test(body) ? 4 : 8 + 4 * index;

const withEarlierChanges = (body: string, changes: number): string =>
  body.replace(
    /^(etcd_server_leader_changes_seen_total) (.*)/m,
    (_, metric: string, seen: string) => `${metric} ${Number(seen) + changes}`,
  );

/** etcd has no metric for this. The one of blackbox_exporter does not need a valid certificate either. */
async function expiryMetric(target?: Pick<EtcdTarget, 'address' | 'tls'>): Promise<string> {
  if (target?.tls === undefined) return '';
  const { address } = target;
  const { hostname: host, port } = new URL(`https://${address}`);
  const socket = connect({ host, port: Number(port), rejectUnauthorized: false });
  // The member may refuse a client without a certificate after the handshake.
  socket.on('error', () => undefined);
  try {
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(withinMs) });
    const expiresMs = Date.parse(socket.getPeerCertificate().valid_to);
    return `# TYPE probe_ssl_earliest_cert_expiry gauge\nprobe_ssl_earliest_cert_expiry ${expiresMs / 1000}\n`;
  } finally {
    socket.destroy();
  }
}
