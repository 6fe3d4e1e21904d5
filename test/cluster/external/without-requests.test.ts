import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { withoutRequests } from '../../../src/cluster/external/without-requests.ts';
import { openMemberLog } from '../../../src/cluster/member-log.ts';
import type { JournalEvent } from '../../../src/record/journal/events.ts';

const time = '2027-01-08 18:49:06.029750';
const request = String.raw`put:<key:\"/sessions/TOKEN\" value_size:1 >`;

/** What reaches the journal, and through it the reports, if this is the last line of a member. */
async function recorded(line: string) {
  const events: JournalEvent[] = [];
  const write = (event: JournalEvent): void => void events.push(event);
  await using log = openMemberLog('m1', undefined, () => 0, write, withoutRequests);
  await log.follow(async (stdout) => {
    const output = new PassThrough().end(`${line}\n`);
    output.pipe(stdout, { end: false });
    return output;
  });
  return { lastWords: await log.lastWords(), events, excerpt: log.excerpt() };
}

test.for([
  [
    'a slow request in etcd 3.4',
    `${time} W | etcdserver: request "${request}" with result "size:40" took too long (101ms) to execute`,
    `${time} W | etcdserver: request "…" with result "…" took too long (101ms) to execute`,
  ],
  [
    'a slow request in JSON',
    `{"level":"warn","msg":"apply request took too long","took":"101ms","request":"${request}"}`,
    '{"level":"warn","msg":"apply request took too long"}',
  ],
  [
    'a trace in the console format',
    '2027-01-08T18:49:06Z\tinfo\ttraceutil/trace.go:171\ttrace[7] range\t{"detail": "{range_begin:/sessions/TOKEN; }"}',
    '{"level":"info","caller":"traceutil/trace.go:171","msg":"trace[7] range"}',
  ],
  [
    'a trace as text',
    `${time} I | traceutil: trace[7] 'range' detail:{range_begin:/sessions/TOKEN; } (duration: 101ms)`,
    `${time} I | traceutil: trace[7] 'range' detail:{…}`,
  ],
  [
    'a crash',
    '{"level":"fatal","caller":"mvcc/kvstore_txn.go:120","msg":"range failed to find revision pair","key":"/sessions/TOKEN"}',
    '{"level":"fatal","caller":"mvcc/kvstore_txn.go:120","msg":"range failed to find revision pair"}',
  ],
  [
    'a line that was cut off',
    String.raw`{"level":"warn","request":"put:<key:\"/sessions/TOKEN`,
    '{…}',
  ],
] as const)('the key in %s is not recorded', async ([, line, lastWords]) => {
  const found = await recorded(line);
  expect(found.lastWords).toBe(lastWords);
  expect(JSON.stringify(found)).not.toContain('TOKEN');
});

test.for([
  'panic: no space left on device',
  '{"level":"panic","msg":"failed to save","error":"no space left on device","stacktrace":"go.etcd.io/etcd/server"}',
  "etcd.service: Failed with result 'oom-kill'.",
])('the reason of an exit stays: %s', (line) => {
  expect(withoutRequests(line)).toBe(line);
});
