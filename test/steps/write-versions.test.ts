import { setTimeout as pause } from 'node:timers/promises';
import { afterEach, expect, test, vi } from 'vitest';
import { requireWritten, writeVersions } from '../../src/steps/write-versions.ts';
import { DrillError, exitCode } from '../../src/lib/errors.ts';
import type { Outcome, Request } from '../../src/record/history/operation.ts';
import type { RecordedClient } from '../../src/load/recorded-client.ts';

afterEach(() => vi.useRealTimers());

const acknowledged: Outcome = { status: 'ok', result: { kind: 'put', revision: 2 } };
const notOk = (message: string): Outcome => ({ status: 'unknown', error: { code: 14, message } });
const timedOut = notOk('etcdserver: request timed out');
const full = notOk('etcdserver: mvcc: database space exceeded');
const versions = { prefix: 'p/', keys: 2, valueBytes: 10, totalBytes: 60 };

/** A member with this outcome for the nth put, starting at 0. */
function answering(outcomeOf: (nth: number) => Outcome) {
  const asked: Request[] = [];
  const client: RecordedClient = {
    member: 'm1',
    perform: async (request) => outcomeOf(asked.push(request) - 1),
    must: () => Promise.reject(new Error('not asked for here')),
  };
  return { asked, client };
}

test('writes unique values to a few keys until enough are acknowledged', async () => {
  const { asked, client } = answering(() => acknowledged);
  expect(await writeVersions(client, versions)).toEqual({ puts: 6, bytes: 60 });
  expect(asked.slice(0, 3)).toEqual([
    { kind: 'put', key: 'p/0', value: 'p/#0.xxxxx' },
    { kind: 'put', key: 'p/1', value: 'p/#1.xxxxx' },
    { kind: 'put', key: 'p/0', value: 'p/#2.xxxxx' },
  ]);
});

test('continues with a new value after an error other than a full database', async () => {
  const { asked, client } = answering((nth) => (nth === 2 ? timedOut : acknowledged));
  expect(await writeVersions(client, versions)).toEqual({ puts: 6, bytes: 60 });
  const values = asked.map((request) => (request.kind === 'put' ? request.value : undefined));
  expect(new Set(values).size).toBe(7);
});

test('stops and reports the first put that fails because the database is full', async () => {
  const { asked, client } = answering((nth) => (nth < 3 ? acknowledged : full));
  expect(await writeVersions(client, { ...versions, totalBytes: 1e6 })).toEqual({
    puts: 3,
    bytes: 30,
    refusedWith: 'etcdserver: mvcc: database space exceeded',
  });
  expect(asked.length).toBeLessThanOrEqual(7);
});

test('is inconclusive if no put is acknowledged for 30 s', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  const { asked, client } = answering((nth) => {
    if (nth < 3) return acknowledged;
    vi.advanceTimersByTime(10_001);
    return timedOut;
  });
  await expect(writeVersions(client, versions)).rejects.toEqual(
    new DrillError(
      'm1 acknowledged no put for 30 s. Last error: "etcdserver: request timed out". Check the load of the machine with `drill doctor`.',
      exitCode.inconclusive,
    ),
  );
  // No writer is left.
  const { length } = asked;
  await pause(300);
  expect(asked).toHaveLength(length);
});

test('gives up at once if the values are too large for the cluster', async () => {
  const { asked, client } = answering(() => notOk('etcdserver: request is too large'));
  await expect(writeVersions(client, versions)).rejects.toEqual(
    new DrillError(
      'm1 rejected a put of 10 bytes: "etcdserver: request is too large". Raise `--max-request-bytes` of etcd, or write smaller values.',
      exitCode.inconclusive,
    ),
  );
  expect(asked).toHaveLength(4);
});

test('keeps its pace after a stall', async () => {
  const now = performance.now.bind(performance);
  let stalledMs = 0;
  using _ = vi.spyOn(performance, 'now').mockImplementation(() => now() + stalledMs);
  const { client } = answering(() => {
    stalledMs = 10_000;
    return acknowledged;
  });
  const beganMs = now();
  await writeVersions(client, { ...versions, overMs: 300, atATime: 1 });
  expect(now() - beganMs).toBeGreaterThan(150);
});

test('a drill that needs the data is inconclusive on a full database', async () => {
  const written = (outcome: Outcome) =>
    writeVersions(answering(() => outcome).client, versions).then(requireWritten);
  await expect(written(acknowledged)).resolves.toBeUndefined();
  await expect(written(full)).rejects.toMatchObject({ code: exitCode.inconclusive });
});
