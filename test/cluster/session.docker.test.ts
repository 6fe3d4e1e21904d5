import type Docker from 'dockerode';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Session, openSession } from '../../src/cluster/session.ts';
import { connectEngine } from '../../src/docker/connect-engine.ts';
import { labels } from '../../src/docker/engine.ts';
import { ensureToolbox } from '../../src/docker/images/ensure-toolbox.ts';
import { silently } from '../fixtures/docker/members.ts';

const engine = await connectEngine({ env: process.env });
const started: Docker.Container[] = [];

async function startToolbox(): Promise<Docker.Container> {
  const container = await engine.docker.createContainer({
    Image: await ensureToolbox({ engine, announce: silently }),
    Entrypoint: ['sleep', '300'],
    Labels: { [labels.kind]: 'probe' },
    HostConfig: { NetworkMode: 'none', Init: true },
  });
  started.push(container);
  await container.start();
  return container;
}

let container: Docker.Container;
let session: Session;
beforeAll(async () => {
  container = await startToolbox();
  session = await openSession(container, 'the box');
});
afterAll(async () => {
  await session?.[Symbol.asyncDispose]();
  await Promise.all(started.map((each) => each.remove({ force: true }).catch(() => undefined)));
});

describe('a command', () => {
  test('returns its exit code, output and errors', async () => {
    expect(await session.run('echo out; echo err >&2; exit 7')).toEqual({
      code: 7,
      stdout: 'out\n',
      stderr: 'err\n',
    });
  });

  test('may print nothing, or a last line without a newline', async () => {
    expect(await session.run('true')).toEqual({ code: 0, stdout: '', stderr: '' });
    expect(await session.must('printf "no end"')).toBe('no end');
    expect(await session.must('printf "größer 鍵\\n"')).toBe('größer 鍵\n');
  });

  test('may print a lot to both streams', async () => {
    const { stdout, stderr } = await session.run('seq 200000; seq 200000 >&2');
    const last = '199999\n200000\n';
    expect([stdout.length, stderr.length]).toEqual([1_288_895, 1_288_895]);
    expect([stdout.slice(-14), stderr.slice(-14)]).toEqual([last, last]);
  });

  test('does not affect the next one: no directory, variable or input remains', async () => {
    await session.must('cd /etc; left=behind; set -e');
    expect(await session.must('pwd; echo "[$left]"; false; cat; echo on')).toBe('/\n[]\non\n');
  });

  test('with a syntax error fails without affecting the next one', async () => {
    const broken = await session.run('if then; fi (');
    expect(broken.code).not.toBe(0);
    expect(broken.stderr).toMatch(/[Ss]yntax error/);
    expect(await session.must('echo next')).toBe('next\n');
  });

  test.each(["echo 'unended", 'cat <<END\nunended', 'echo )', '# only a remark', 'exec true'])(
    'like %j ends, and the next one works',
    async (script) => {
      await session.run(script);
      expect(await session.must('echo next')).toBe('next\n');
    },
  );

  test('that must succeed fails with its name, exit code and last error line', async () => {
    await expect(session.must('\n ls /no/such/place\ntrue && false')).rejects.toMatchObject({
      name: 'DrillError',
      message: expect.stringMatching(
        /^`ls \/no\/such\/place` failed in the box \(1\): ls: .*No such file or directory$/,
      ) as string,
      code: 3,
    });
  });

  test('runs after the previous one, whatever takes longer', async () => {
    const slow = session.must('sleep 0.2; date +%s%N');
    const fast = session.must('date +%s%N');
    expect(Number(await slow)).toBeLessThan(Number(await fast));
    const many = Array.from({ length: 50 }, (_, index) => session.must(`echo ${index}`));
    expect(await Promise.all(many)).toEqual(many.map((__, index) => `${index}\n`));
  });
});

describe('a session ends', () => {
  test('if a command exceeds its timeout, and waiting commands fail with the same reason', async () => {
    await using own = await openSession(container, 'the box');
    const late = own.run('sleep 30', 200);
    const next = own.run('echo next');
    const reason = 'the box did not finish `sleep 30` in 200 ms';
    await expect(late).rejects.toThrow(reason);
    await expect(next).rejects.toThrow(reason);
  });

  test('if its container is removed during a command', async () => {
    const doomed = await startToolbox();
    await using own = await openSession(doomed, 'the sidecar of m1');
    const running = own.run('sleep 300', 300_000);
    const failure = expect(running).rejects.toMatchObject({
      name: 'DrillError',
      message: 'the shell in the sidecar of m1 closed: is the Docker Engine still running?',
    });
    await doomed.remove({ force: true });
    await failure;
    await expect(own.run('true')).rejects.toThrow('the shell in the sidecar of m1 closed');
  });

  test('if it is disposed of, with the shell in the container', async () => {
    const own = await openSession(container, 'the box');
    const pid = (await own.must('echo $PPID; exec sh -c "echo \\$PPID"')).trim().split('\n')[1];
    await own[Symbol.asyncDispose]();
    await own[Symbol.asyncDispose]();
    await expect(own.run('true')).rejects.toThrow('the shell in the box is closed');
    await expect
      .poll(async () => (await session.run(`kill -0 ${pid}`)).code, { timeout: 30_000 })
      .not.toBe(0);
  });

  test('before it starts if the container is not running', async () => {
    const stopped = await startToolbox();
    await stopped.kill();
    await expect(openSession(stopped, 'the box')).rejects.toThrow(/is not running/);
  });
});
