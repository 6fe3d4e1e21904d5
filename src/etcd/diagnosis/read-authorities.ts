import { connect as connectTcp } from 'node:net';
import { Duplex, PassThrough } from 'node:stream';
import { connect } from 'node:tls';

const [handshake, certificateRequest] = [22, 13];

/**
 * The encoded names of the authorities that a port trusts. It lists them when it asks for a client certificate: Node hides
 * that message, but TLS 1.2 does not encrypt it. Empty if the port does not tell.
 */
export async function readAuthorities(address: string, withinMs: number): Promise<Buffer[]> {
  const { hostname, port } = new URL(`https://${address}`);
  const tcp = connectTcp({ host: hostname.replace(/^\[|\]$/g, ''), port: Number(port || 443) });
  const received: Buffer[] = [];
  const readable = tcp.on('data', (chunk: Buffer) => received.push(chunk)).pipe(new PassThrough());
  const socket = Duplex.from({ readable, writable: tcp });
  const tls = connect({ socket, maxVersion: 'TLSv1.2', rejectUnauthorized: false });
  await new Promise((resolve) => {
    for (const each of [tcp, socket, tls]) each.on('error', resolve).on('close', resolve);
    tls.on('secureConnect', resolve);
    tcp.setTimeout(withinMs, () => resolve(undefined));
  });
  tls.destroy();
  tcp.destroy();
  const records = partsOf(Buffer.concat(received), 3, 2).filter(({ type }) => type === handshake);
  const messages = partsOf(Buffer.concat(records.map(({ body }) => body)), 1, 3);
  const request = messages.find(({ type }) => type === certificateRequest)?.body;
  // Types of certificates and of signatures come first.
  const [, names] = request ? partsOf(request.subarray(1 + (request[0] ?? 0)), 0, 2) : [];
  return names ? partsOf(names.body, 0, 2).map(({ body }) => body) : [];
}

/** Splits a list in which each part has a head, a length and a body. */
function partsOf(bytes: Buffer, headBytes: number, lengthBytes: number) {
  const parts = [];
  for (let at = 0; at + headBytes + lengthBytes <= bytes.length;) {
    const start = at + headBytes + lengthBytes;
    const end = start + bytes.readUIntBE(at + headBytes, lengthBytes);
    parts.push({ type: bytes[at], body: bytes.subarray(start, end) });
    at = end;
  }
  return parts;
}
