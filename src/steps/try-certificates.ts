import { setTimeout as pause } from 'node:timers/promises';
import type { CertificateAuthority } from '../cluster/certificate-authority.ts';
import { certificateFlaws } from '../cluster/certificate-authority.ts';
import type { Member } from '../cluster/member.ts';
import { parseLogLine } from '../cluster/parse-log.ts';
import { accessFolder } from '../cluster/tls-flags.ts';
import { openAdmin } from '../etcd/admin.ts';
import { openClient } from '../etcd/client.ts';
import type { Tls } from '../etcd/connection.ts';
import { getHttp } from '../etcd/get-http.ts';
import { exitCode, messageOf } from '../lib/errors.ts';
import { eventually } from '../lib/wait.ts';
import type { Stage } from '../run/stage.ts';
import { ownAddress } from '../lib/own-address.ts';
import { requireAuthority } from './rotate-certificates.ts';

/** Whether one port of a member serves gRPC and HTTP, or each has its own. */
export type HttpPort = 'same' | 'separate';

const answersWithinMs = 3000;
const readyWithinMs = 20_000;
const loggedWithinMs = 300;
const clientName = 'client.drill';
const metricsPort = 2381;
const httpPort = 2382;

interface Port {
  readonly name: string;
  readonly address: string;
  /** Resolves if the member answers a client with this certificate. */
  ask(tls: Tls): Promise<unknown>;
}

/**
 * Restarts a member so that it checks names and revocations of its clients, and shows it a valid certificate and all
 * flawed ones on each of its ports. Each answer is recorded with what the member logs (`certificate-shown`).
 */
export async function tryCertificates(
  stage: Pick<Stage, 'cluster' | 'observe'>,
  member: Member,
  { http, revocations }: { readonly http: HttpPort; readonly revocations: boolean },
): Promise<void> {
  const authority = requireAuthority(stage);
  // The load goes on, and must not fill the log.
  await authority.renewClients([clientName]);
  const revoked = `${accessFolder}/revoked.crl`;
  // A graceful stop takes 7 s while watches are open.
  await member.kill();
  await member.restart({
    flags: [
      ...(revocations ? [`--client-crl-file=${revoked}`, `--peer-crl-file=${revoked}`] : []),
      `--client-cert-allowed-hostname=${clientName}`,
      `--listen-metrics-urls=https://0.0.0.0:${metricsPort}`,
      ...(http === 'separate' ? [`--listen-client-http-urls=https://0.0.0.0:${httpPort}`] : []),
    ],
  });
  for (const port of portsOf(member, http)) {
    const own = await ownAddress(port.address);
    if (own === undefined) {
      stage.observe('certificate-shown', { port: port.name, http }, member);
      continue;
    }
    await ready(authority, port, own);
    // A valid one again at the end: the port must still answer.
    for (const flaw of [undefined, ...certificateFlaws, undefined]) {
      const before = new Set(member.logExcerpt());
      const tls = await authority.clientWith([own, clientName], flaw);
      const error = await port.ask(tls).then(() => undefined, alertOf);
      const logged = error === undefined ? undefined : await newLogLine(member, before);
      stage.observe(
        'certificate-shown',
        {
          port: port.name,
          http,
          certificate: flaw ?? 'valid',
          ...(error !== undefined && { error }),
          ...(logged !== undefined && { logged }),
        },
        member,
      );
    }
  }
}

function portsOf(member: Member, http: HttpPort): Port[] {
  const { name, address, clientAddress } = member;
  const overHttp = (port: string, at: number, path: string): Port => {
    const target = `${address}:${at}`;
    const ask = async (tls: Tls): Promise<unknown> =>
      getHttp({ address: target, tls }, path, answersWithinMs);
    return { name: port, address: target, ask };
  };
  const client: Port = {
    name: 'client',
    address: clientAddress,
    async ask(tls) {
      await using connection = openClient({ member: name, address: clientAddress, tls });
      return await openAdmin(connection).status(answersWithinMs);
    },
  };
  // The other ports are the same in both cases.
  if (http === 'separate') return [client, overHttp('HTTP', httpPort, '/health')];
  return [client, overHttp('metrics', metricsPort, '/metrics'), overHttp('peer', 2380, '/members')];
}

async function ready(authority: CertificateAuthority, port: Port, own: string): Promise<void> {
  const tls = await authority.clientWith([own, clientName]);
  const subject = `an answer to a valid certificate on the ${port.name} port`;
  await eventually({ subject, withinMs: readyWithinMs, code: exitCode.violated }, () =>
    port.ask(tls).then(() => true),
  );
}

/** OpenSSL puts the name of the alert between file names and codes. */
const alertOf = (error: unknown): string =>
  /[\w/]+ alert [a-z ]+/.exec(messageOf(error))?.[0] ?? messageOf(error);

/** The first warning that the member logs about a certificate. */
async function newLogLine(
  member: Member,
  before: ReadonlySet<string>,
): Promise<string | undefined> {
  // It also refuses its own gateway, which it logs from both ends, and clients of locks, which keep their certificate.
  const ofOthers = ['createTransport', '"127.0.0.1:', `"${member.address}:`, '"localhost"'];
  for (let waitedMs = 0; waitedMs <= loggedWithinMs; waitedMs += 20) {
    const found = member
      .logExcerpt()
      .filter((line) => !before.has(line) && !ofOthers.some((part) => line.includes(part)))
      .map(parseLogLine)
      .find(({ message }) => /tls|TLS|certificate/.test(message));
    if (found !== undefined) return found.message;
    await pause(20);
  }
  return undefined;
}
