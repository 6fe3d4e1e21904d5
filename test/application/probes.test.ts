import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { execa } from 'execa';
import { afterAll, describe, expect, test } from 'vitest';
import { probeOf } from '../../src/application/application.ts';
import { askHere } from '../../src/application/ask-here.ts';
import { askHttp } from '../../src/application/ask-http.ts';
import { askInside, httpThrough } from '../../src/application/ask-inside.ts';
import { attempt } from '../../src/application/attempt.ts';
import type { Ask } from '../../src/application/place.ts';
import { startProbes } from '../../src/application/start-probes.ts';
import { openShell } from '../../src/cluster/session.ts';
import { probeOutages } from '../../src/facts/probe-outages.ts';
import { lengthOf, longestOf } from '../../src/facts/span.ts';
import { openGate } from '../../src/load/gate.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

const folder = temporaryFolder();
const never = new AbortController().signal;

/** A shell of this machine stands for one in a container. */
const inside = askInside(async () => {
  const shell = execa('sh', { cwd: folder.path, buffer: false, reject: false });
  return openShell(
    {
      write: (text) => void shell.stdin.write(text),
      connect: (stdout, stderr) => void [shell.stdout.pipe(stdout), shell.stderr.pipe(stderr)],
      ended: shell.then(() => new Error('ended')),
      end: () => void shell.stdin.end(),
    },
    'a shell',
  );
});

afterAll(async () => {
  await inside[Symbol.asyncDispose]();
  folder[Symbol.dispose]();
});

const askOnce = (ask: Ask, request: string, timeoutMs = 30_000) =>
  attempt(
    { name: 'here', request, ask, canOverlap: false },
    { request, method: 'GET', value: 7, timeoutMs, signal: never },
  );

async function serve(listener: RequestListener) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const close = (): void => server.close().closeAllConnections();
  return { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, [Symbol.dispose]: close };
}

const pidIn = (name: string): Promise<number> => {
  const path = join(folder.path, name);
  return until(name, 30_000, () => (existsSync(path) && Number(readFileSync(path))) || undefined);
};

const ended = (pid: number): Promise<boolean> =>
  until(`the end of ${pid}`, 30_000, async () => {
    const { stdout } = await execa('ps', ['-o', 'stat=', `${pid}`], { reject: false });
    return /^(Z|$)/.test(stdout) || undefined;
  });

describe.each([
  ['here', askHere(folder.path, {})],
  ['inside', inside.run],
])('a command %s', (name, ask) => {
  test('gets its value, and its quotes stay as they are', async () => {
    expect(await askOnce(ask, `printf '%s "b"' "it's $DRILL_VALUE"`)).toEqual({
      output: `it's 7 "b"`,
    });
  });

  test('fails with its first line, without URLs', async () => {
    const request = 'echo "cannot reach postgres://me:secret@db/x" >&2; echo more; exit 3';
    expect((await askOnce(ask, request)).error).toBe('exit code 3: cannot reach …');
  });

  test('is ended with its children after the timeout', async () => {
    const { error } = await askOnce(ask, `sleep 100 & echo $! >${name}.pid; wait`, 2000);
    expect(error).toMatch(/^(no answer in 2 s|exit code 137)/);
    expect(await ended(await pidIn(`${name}.pid`))).toBe(true);
  });

  test('fails if it prints without end', async () => {
    expect((await askOnce(ask, 'yes')).error).toBe('more than 8 MiB of output');
  });
});

test('a command ends if drill is killed', async () => {
  const program = `
    import { askHere } from ${JSON.stringify(import.meta.resolve('../../src/application/ask-here.ts'))};
    await askHere('.', {})({ request: 'sleep 100 & echo $! >orphan.pid; wait', signal: new AbortController().signal });`;
  const drill = execa(process.execPath, ['-e', program], { cwd: folder.path, reject: false });
  const pid = await pidIn('orphan.pid');
  drill.kill('SIGKILL');
  expect(await ended(pid)).toBe(true);
});

describe.each([
  ['here', askHttp, 'ECONNREFUSED'],
  ['inside', httpThrough(inside.run), 'Connection refused'],
])('a URL %s', (_, ask, refusal) => {
  test('gets its login and value', async () => {
    using server = await serve(({ url, headers }, answer) =>
      answer.end(`${url} ${headers.authorization}`),
    );
    expect(await askOnce(ask, `http://me:pw@${server.host}/a?b=\${DRILL_VALUE}`)).toEqual({
      output: '/a?b=7 Basic bWU6cHc=',
    });
  });

  test('fails with a redirect, or without a server', async () => {
    using server = await serve((_request, answer) =>
      answer.writeHead(307, { location: '/' }).end(),
    );
    expect((await askOnce(ask, `http://${server.host}/`)).error).toBe('status 307');
    using closed = await serve(() => undefined);
    closed[Symbol.dispose]();
    expect((await askOnce(ask, `http://${closed.host}/?token=secret`)).error).toBe(refusal);
  });
});

const start = (fields: Parameters<typeof probeOf>[1], readyWithinMs = 30_000) =>
  startProbes(
    { readyWithinMs, settleMs: 0, probes: [probeOf('web', fields, folder.path)] },
    {
      containers: [],
      variables: {},
      clients: () => [],
      isShared: false,
      gate: openGate(),
      nowMs: () => performance.now(),
      record: () => undefined,
    },
  );

test.each(['refuses', 'hangs'])(
  'the outage of a server that %s is measured to two intervals',
  async (how) => {
    let isDown = false;
    using server = await serve((_, answer) => {
      if (!isDown) answer.end();
      else if (how === 'refuses') answer.writeHead(503).end();
    });
    await using probes = await start({ http: `http://${server.host}/`, timeout: '1s' });
    await probes.ready(never);
    const [running] = probes.all;
    const fromMs = performance.now();
    isDown = true;
    await pause(1300);
    isDown = false;
    const toMs = performance.now();
    await until('the probe', 30_000, () => running?.isUpSince(toMs) || undefined);
    const outage = longestOf(running ? probeOutages(running.log) : []);
    expect(Math.abs((outage ? lengthOf(outage) : 0) - (toMs - fromMs))).toBeLessThan(2 * 200);
  },
);

test('a probe that does not succeed before the fault makes the run inconclusive', async () => {
  using server = await serve((_, answer) => answer.writeHead(404).end());
  await using probes = await start({ http: `http://${server.host}/secret` }, 1000);
  await expect(probes.ready(never)).rejects.toMatchObject({
    code: 2,
    message:
      'The probe `web` did not succeed within 1 s (status 404), so no fault was injected. Correct the probe, or start the application.',
  });
});

test('reading back finds the values that are gone', async () => {
  await using probes = await start({
    run: 'echo $DRILL_VALUE >>values',
    every: '20ms',
    readBack: 'grep -vxFf lost values',
  });
  await probes.ready(never);
  const [running] = probes.all;
  const lost = await until('three writes', 30_000, () => running?.log.answers[2]?.wrote);
  running?.stop();
  await execa('tee', ['lost'], { cwd: folder.path, input: `${lost}\n` });
  await running?.readBack(never);
  expect(running?.log.readBacks).toMatchObject([{ missing: [lost] }]);
});
