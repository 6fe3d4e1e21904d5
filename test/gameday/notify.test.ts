import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { type AddressInfo, connect, type Server } from 'node:net';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { createAuthority } from '../../src/cluster/started/authority.ts';
import { notify } from '../../src/gameday/notify.ts';
import { type Plan, planSchema } from '../../src/gameday/plan.ts';

const received: unknown[] = [];
const logins = ['ann:p@ss', 'bob:100%', ':token'].map((login) => `Basic ${btoa(login)}`);
const receive = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
  const { url = '', method, headers } = request;
  const [, redirect, next = '/ok'] = /^\/(30\d)(\/.*)?$/.exec(url) ?? [];
  if (redirect)
    return void response.writeHead(Number(redirect), { location: `http://${host}${next}` }).end();
  if (method === 'POST') received.push(JSON.parse(await text(request)));
  const isRefused = url === '/login' && !logins.includes(headers.authorization ?? '');
  response.writeHead(url === '/gone' ? 404 : isRefused ? 401 : 200).end();
};
const server = createServer((request, response) => void receive(request, response));
let host = '';
beforeAll(async () => {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => server.close());

const plan = (...webhooks: string[]): Plan =>
  planSchema.parse({
    name: 'x',
    cluster: 'c.yaml',
    hypothesis: [{ check: 'writes' }],
    stages: [{ backup: 'b' }],
    notify: webhooks.map((webhook) => ({ webhook, on: ['stop'] })),
  });

test('what people write calls nobody', async () => {
  const told = plan('${HOOK}');
  const env = { HOOK: `http://${host}/ok` };
  expect(await notify(told, 'stop', 'Stopped by <!channel>\n& co', env)).toEqual([]);
  expect(await notify(told, 'end', 'nobody asked for this', env)).toEqual([]);
  expect(received).toEqual([{ text: 'Stopped by &lt;!channel&gt;␊&amp; co' }]);
});

test.for([
  ['failure', 'end', 0],
  ['failure', 'failure', 1],
  ['end', 'failure', 1],
] as const)('who asks for the %s is told of the %s %i times', async ([asked, occasion, times]) => {
  received.length = 0;
  const told = { ...plan(), notify: [{ webhook: `http://${host}/ok`, on: [asked] }] };
  expect(await notify(told, occasion, 'x', {})).toEqual([]);
  expect(received).toHaveLength(times);
});

test('says who was not told, without the secret part of the address', async () => {
  const untold = await notify(plan(`http://${host}/gone`, '${HOOK}'), 'stop', 'x', {});
  expect(untold.map(({ problem }) => problem)).toEqual([
    `${host} answers 404`,
    'the environment variable HOOK is not set',
  ]);
});

test('a redirect counts only if the message follows it', async () => {
  received.length = 0;
  const untold = await notify(plan(`http://${host}/302`, `http://${host}/308`), 'stop', 'x', {});
  expect(untold.map(({ problem }) => problem)).toEqual([
    `${host} answers 302, a redirect that may drop the message: use the final address`,
  ]);
  expect(received).toEqual([{ text: 'x' }]);
});

test('logs in with the user and password of the address', async () => {
  const both = plan(`http://ann:p%40ss@${host}/login`, `http://ann:wrong@${host}/login`);
  expect(await notify(both, 'stop', 'x', {})).toMatchObject([{ problem: `${host} answers 401` }]);
});

test.each([
  ['303', 303],
  ['308/302', 302],
])('a redirect to a login page does not count: %s', async (path, status) => {
  expect(await notify(plan(`http://${host}/${path}`), 'stop', 'x', {})).toMatchObject([
    { problem: expect.stringContaining(`answers ${status}, a redirect`) },
  ]);
});

test.each([
  ['bob:100%', 'login'],
  [':token', 'login'],
  ['ann:p%40ss', '307/login'],
])('logs in as %s at /%s', async (login, path) => {
  expect(await notify(plan(`http://${login}@${host}/${path}`), 'stop', 'x', {})).toEqual([]);
});

async function portOf(own: Server): Promise<number> {
  await once(own.listen(0, '127.0.0.1'), 'listening');
  return (own.address() as AddressInfo).port;
}

test.for([
  [{}, 1],
  [{ NO_PROXY: '127.0.0.1' }, 0],
] as const)('with HTTPS_PROXY and %j, the proxy opens %d tunnels', async ([more, count]) => {
  const authority = await createAuthority('test');
  const trusted = getCACertificates();
  onTestFinished(() => setDefaultCACertificates(trusted));
  setDefaultCACertificates([authority.ca]);
  const tls = await authority.issue({ commonName: 'chat', hosts: ['127.0.0.1'], usage: 'server' });
  await using chat = createSecureServer(tls, (request, answer) => void receive(request, answer));
  const port = await portOf(chat);
  const tunnels: unknown[] = [];
  await using proxy = createServer().on('connect', ({ url }, client) => {
    tunnels.push(url);
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    pipeline(client, connect(port, '127.0.0.1'), client, () => undefined);
  });
  const env = { HTTPS_PROXY: `http://127.0.0.1:${await portOf(proxy)}`, ...more };
  received.length = 0;
  expect(await notify(plan(`https://127.0.0.1:${port}/ok`), 'stop', 'x', env)).toEqual([]);
  expect(received).toEqual([{ text: 'x' }]);
  expect(tunnels).toEqual(Array.from({ length: count }, () => `127.0.0.1:${port}`));
});
