import { expect, test } from 'vitest';
import { exitIn } from '../../../src/cluster/external/describe/read-end.ts';
import { lastStartOfUnit } from '../../../src/cluster/external/unit-exit.ts';

const zap = (level: string, msg: string, more = {}) =>
  JSON.stringify({ level, caller: 'etcdmain/etcd.go:1', msg, ...more });
const full = zap('warn', 'failed to save', { error: 'no space left on device' });
const removed = 'the member has been permanently removed from the cluster';

test.for([
  [1, [zap('fatal', 'failed', { error: 'why', key: 'secret' }), 'stack'], 'failed: why'],
  [2, ['panic: first', 'panic: second', 'goroutine 1'], 'panic: first'],
  [2, ['flag provided but not defined: -x', 'Usage:'], 'flag provided but not defined: -x'],
  [0, [zap('warn', removed), zap('info', 'stopped')], removed],
  [127, ['sh: etcd: not found', ''], 'sh: etcd: not found'],
  [0, [full, zap('info', 'received signal; shutting down')], undefined],
  [137, [full], undefined],
  [1, [`\u001B[0m${zap('fatal', 'failed', { error: 'why' })}`, 'stack'], 'failed: why'],
] as const)('the exit code %i after %j is explained by %s', ([code, lines, line]) => {
  expect(exitIn({ code, lines })).toEqual({ code, line });
});

const starting = 'Starting etcd.service - etcd...';
const exited = (how: string) => `etcd.service: Main process exited, ${how}`;

test.for([
  [
    [
      starting,
      'old',
      exited('code=exited, status=2'),
      starting,
      'new',
      exited('code=exited, status=1'),
    ],
    1,
    ['new'],
  ],
  [
    [starting, 'early', 'Started etcd.service.', 'late', 'etcd.service: Deactivated successfully.'],
    0,
    ['early', 'late'],
  ],
  [['old', 'Started etcd.service.', exited('code=killed, status=9/KILL')], 137, []],
  [['-- No entries --'], undefined, ['-- No entries --']],
] as const)('reads the last start of a unit from %j', ([journal, code, lines]) => {
  expect(lastStartOfUnit(journal)).toEqual({ code, lines, isOutOfMemory: false });
});
