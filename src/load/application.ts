import { getCACertificates } from 'node:tls';
import type { Access, EtcdTarget } from '../etcd/client.ts';
import type { LoadTarget } from './load-target.ts';
import { sleep } from '../lib/wait.ts';
import pTimeout from 'p-timeout';

const key = 'drill/application';

/** What an application with a stock client experienced. */
export interface ApplicationReport {
  readonly answered: number;
  readonly failed: number;
  /** Longest time without an answer, including before the first and after the last one. */
  readonly longestGap: { readonly startMs: number; readonly durationMs: number };
  /** Its distinct error messages, at most ten. */
  readonly errors: readonly string[];
}

export interface Application {
  /** Abandons a pending read. Never rejects. */
  stop(): Promise<ApplicationReport>;
}

const everyMs = 100;
const maxErrors = 10;

/** Blocks this process for 0.3 s when it is first called: call it before the load starts. */
export const loadStockClient = () => import('etcd3');

/** What `openssl x509 -addtrust serverAuth` appends to a certificate. */
const trustForServers = Buffer.from('300c300a06082b06010505070301', 'hex');

/** The stock client takes no `allowPartialTrustChain`, so an intermediate authority must be marked as trusted. */
const trusted = (pem: Buffer): string =>
  pem
    .toString()
    .replaceAll(
      /-----BEGIN CERTIFICATE-----([^-]+)-----END CERTIFICATE-----/g,
      (_, body: string) => {
        const marked = Buffer.concat([Buffer.from(body, 'base64'), trustForServers]).toString(
          'base64',
        );
        return `-----BEGIN TRUSTED CERTIFICATE-----\n${marked.replaceAll(/.{1,64}/g, '$&\n')}-----END TRUSTED CERTIFICATE-----`;
      },
    );

/** The stock client logs in without its `grpcOptions`, so the password would go through the proxy in `https_proxy`. */
function bypassProxy(hosts: readonly string[]): void {
  const known =
    [process.env['no_grpc_proxy'], process.env['no_proxy']].find(Boolean)?.split(',') ?? [];
  process.env['no_grpc_proxy'] = [...new Set([...known, ...hosts])].join(',');
}

/** How the stock client reaches members. */
export function stockOptions(targets: readonly Pick<EtcdTarget, 'address' | keyof Access>[]) {
  const { tls, credentials } = targets[0] ?? {};
  // Otherwise Node.js prints a warning that the client sends the address as a name, which does no harm.
  if (tls !== undefined && tls.serverName === undefined) process.noDeprecation = true;
  if (credentials)
    bypassProxy(targets.map(({ address }) => address.replaceAll(/^\[|\]?:\d+$/g, '')));
  return {
    hosts: targets.map(({ address }) => `${tls ? 'https' : 'http'}://${address}`),
    ...(tls && {
      credentials: {
        // The same authorities as for drill's own client.
        rootCertificate: Buffer.from(tls.ca ? trusted(tls.ca) : getCACertificates().join('\n')),
        ...(tls.key && tls.cert && { privateKey: tls.key, certChain: tls.cert }),
      },
    }),
    ...(credentials && {
      auth: { username: credentials.user, password: credentials.password() },
    }),
    grpcOptions: {
      // Members are never behind the proxy in `http_proxy`.
      'grpc.enable_http_proxy': 0,
      ...(tls?.serverName !== undefined && {
        'grpc.ssl_target_name_override': tls.serverName,
      }),
    },
  };
}

/**
 * Simulates an application: `etcd3` with default settings and all endpoints reads a key ten times a
 * second. It never writes, so that the history has every write. A linearizable read needs a leader and a
 * quorum just like a write.
 */
export async function startApplication(options: {
  readonly members: readonly LoadTarget[];
  readonly nowMs: () => number;
}): Promise<Application> {
  const { members, nowMs } = options;
  const { Etcd3 } = await loadStockClient();
  const open = () =>
    new Etcd3(
      stockOptions(members.map(({ address, application }) => ({ address, ...application }))),
    );
  const certificate = () => members[0]?.application?.tls?.cert;
  let [client, loaded] = [open(), certificate()];
  const stopping = new AbortController();
  const errors = new Set<string>();
  let answered = 0;
  let failed = 0;
  let lastMs = nowMs();
  let longestGap = { startMs: lastMs, durationMs: 0 };

  const endGap = (): void => {
    const endMs = nowMs();
    if (endMs - lastMs > longestGap.durationMs)
      longestGap = { startMs: lastMs, durationMs: endMs - lastMs };
    lastMs = endMs;
  };
  const loop = async (): Promise<void> => {
    while (!stopping.signal.aborted) {
      const dueMs = nowMs() + everyMs;
      // Whoever gives an application a new certificate restarts it.
      if (certificate() !== loaded) {
        client.close();
        [client, loaded] = [open(), certificate()];
      }
      try {
        await client.get(key).string();
        answered += 1;
        endGap();
      } catch (error) {
        if (stopping.signal.aborted) return;
        failed += 1;
        if (errors.size < maxErrors) errors.add(String(error));
      }
      const restMs = Math.max(dueMs - nowMs(), 1);
      await sleep(restMs, stopping.signal);
    }
  };

  const running = loop();
  return {
    async stop() {
      stopping.abort();
      endGap();
      client.close();
      // The client may never finish a call.
      await pTimeout(running, { milliseconds: closeMs, message: false });
      return { answered, failed, longestGap, errors: [...errors] };
    },
  };
}

const closeMs = 1000;
