import { describe, expect, test } from 'vitest';
import { inUsualFormat, parseLogLine } from '../../src/cluster/parse-log.ts';

test('the colour codes of a start script are removed', () => {
  const line = '\u001B[38;5;6metcd \u001B[38;5;5m10:02:03.45 \u001B[0m==> Stopping etcd';
  expect(inUsualFormat(line)).toBe('etcd 10:02:03.45 ==> Stopping etcd');
});

describe('zap (3.4 and later)', () => {
  test('reads the term of an election', () => {
    const line =
      '{"level":"info","ts":"2026-01-02T03:04:05.678Z","logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":"8e9e05c52164694d became leader at term 12"}';
    expect(parseLogLine(line)).toEqual({
      level: 'info',
      message: '8e9e05c52164694d became leader at term 12',
      electedAtTerm: 12,
    });
  });

  test.each([
    '8e9e05c52164694d became follower at term 12',
    '8e9e05c52164694d became pre-candidate at term 12',
    'raft.node: 8e9e05c52164694d elected leader fd422379fda50e48 at term 12',
  ])('"%s" is not an election of this member', (msg) => {
    expect(parseLogLine(JSON.stringify({ level: 'info', msg }))).toEqual({
      level: 'info',
      message: msg,
    });
  });

  test('adds the error to a warning', () => {
    const line =
      '{"level":"warn","msg":"prober detected unhealthy status","rtt":"0s","error":"dial tcp 10.0.0.2:2380: i/o timeout"}';
    expect(parseLogLine(line)).toEqual({
      level: 'warn',
      message: 'prober detected unhealthy status: dial tcp 10.0.0.2:2380: i/o timeout',
    });
  });

  test('adds the reason to a panic that etcd caught', () => {
    const line =
      '{"level":"panic","msg":"execute job failed","job":"server_applyAll","panic":"unmarshal should never fail (proto: cannot parse)","stacktrace":"go.etcd.io/etcd/pkg/v3/schedule.(*fifo).executeJob.func1"}';
    expect(parseLogLine(line)).toEqual({
      level: 'fatal',
      message: 'execute job failed: unmarshal should never fail (proto: cannot parse)',
    });
  });

  test.each([
    ['debug', 'info'],
    ['info', 'info'],
    ['warn', 'warn'],
    ['error', 'error'],
    ['fatal', 'fatal'],
    ['panic', 'fatal'],
    ['dpanic', 'fatal'],
  ])('reads level %s as %s', (level, read) => {
    expect(parseLogLine(JSON.stringify({ level, msg: 'x', stacktrace: 'go.etcd.io/' }))).toEqual({
      level: read,
      message: 'x',
    });
  });

  test.each([
    [{ caller: 'etcdserver/raft.go:259' }, 'fatal'],
    [{ caller: 'v3@v3.6.0/log.go:322' }, 'fatal'],
    [{ caller: 'agent/main.go:12' }, 'error'],
    [{ caller: 'storage/s3.go:12', stacktrace: 'main.main' }, 'error'],
    [{}, 'error'],
  ])('reads a fatal line with %j as %s', (fields, read) => {
    expect(parseLogLine(JSON.stringify({ level: 'fatal', msg: 'x', ...fields })).level).toBe(read);
  });

  test('keeps a truncated line as it is', () => {
    const line = '{"level":"fatal","msg":"8e9e05c52164694d became lea';
    expect(parseLogLine(line)).toEqual({ level: 'info', message: line });
  });

  test('keeps unknown JSON as it is', () => {
    expect(parseLogLine('{"hello":"world"}')).toEqual({
      level: 'info',
      message: '{"hello":"world"}',
    });
  });
});

describe('capnslog (3.3)', () => {
  test.each([
    [
      '2026-01-02 03:04:05.678901 I | raft: 8e9e05c52164694d became leader at term 2',
      {
        level: 'info',
        message: 'raft: 8e9e05c52164694d became leader at term 2',
        electedAtTerm: 2,
      },
    ],
    [
      '2026-01-02 03:04:05.678901 W | rafthttp: health check for peer 91bc3c398fb3c146 could not connect',
      {
        level: 'warn',
        message: 'rafthttp: health check for peer 91bc3c398fb3c146 could not connect',
      },
    ],
    [
      '2026-01-02 03:04:05.678901 E | etcdserver: publish error: etcdserver: request timed out',
      { level: 'error', message: 'etcdserver: publish error: etcdserver: request timed out' },
    ],
    [
      '2026-01-02 03:04:05.678901 C | etcdmain: listen tcp: address already in use',
      { level: 'fatal', message: 'etcdmain: listen tcp: address already in use' },
    ],
    [
      '2026-01-02 03:04:05.678901 N | embed: serving insecure client requests',
      { level: 'info', message: 'embed: serving insecure client requests' },
    ],
  ])('%s', (line, read) => expect(parseLogLine(line)).toEqual(read));
});

describe('messages of the Go runtime', () => {
  test.each([
    'panic: tocommit(7) is out of range [lastIndex(5)]',
    'fatal error: all asleep',
    'SIGSEGV: segmentation violation',
  ])('%s', (line) => expect(parseLogLine(line)).toEqual({ level: 'fatal', message: line }));
  test('a stack frame is not an error', () => {
    expect(parseLogLine('\tmain.go:40 +0x1b')).toEqual({
      level: 'info',
      message: '\tmain.go:40 +0x1b',
    });
  });
});
