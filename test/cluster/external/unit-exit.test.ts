import { expect, test } from 'vitest';
import {
  crashAfterStart,
  exitOfUnit,
  isAboutExit,
} from '../../../src/cluster/external/unit-exit.ts';

const exited = (how: string) => `etcd.service: Main process exited, ${how}`;
const killed = exited('code=killed, status=9/KILL');
const clean = 'etcd.service: Deactivated successfully.';
const revived = 'etcd.service: Scheduled restart job, restart counter is at 1.';
const restarted = ['Stopped etcd.service - etcd.', '{"level":"info","msg":"starting"}'];

test.for([
  [[killed], `exit code 137: ${killed}`],
  [['panic: x', exited('code=exited, status=2/INVALIDARGUMENT')], 'exit code 2: panic: x'],
  [[exited('code=exited, status=2/INVALIDARGUMENT'), 'panic: x'], 'exit code 2: panic: x'],
  [
    [killed, "etcd.service: Failed with result 'oom-kill'."],
    'exit code 137: the kernel killed it: out of memory',
  ],
  [
    ['cannot commit tx (no space left on device)', exited('code=exited, status=1/FAILURE')],
    'exit code 1: cannot commit tx (no space left on device)',
  ],
  [[clean], `exit code 0: ${clean}`],
  [[clean, revived], clean],
  [['{"msg":"received signal; shutting down"}', clean, revived], `exit code 0: ${clean}`],
  [['received terminated signal, shutting down...', clean, revived], `exit code 0: ${clean}`],
  [[clean, killed], `exit code 137: ${killed}`],
] as const)('reads %j as %s', ([lines, detail]) => {
  expect(exitOfUnit([...lines, ...restarted].filter(isAboutExit))).toBe(detail);
});

test('tells a crash at the start from what the stop before it logged', () => {
  const [stop, start] = [['panic: closed', killed], 'Starting etcd.service...'];
  const crash = ['panic: x', exited('code=exited, status=2/INVALIDARGUMENT')];
  const after = (...lines: string[]) => crashAfterStart(lines.filter(isAboutExit));
  expect(after(...stop)).toBeUndefined();
  expect(after(...stop, start)).toBeUndefined();
  expect(after(...stop, start, ...crash, start)).toBe('exit code 2: panic: x');
});

test('has no exit code if systemd logged none', () => {
  expect(exitOfUnit([])).toBe('no log');
  expect(exitOfUnit(['panic: x'])).toBe('panic: x');
});

test.each([
  ['exited, status=1/FAILURE', 'exit code 1: etcd.service: Main process exited'],
  ['dumped, status=11/SEGV', 'exit code 139: '],
  ['exited, status=203/EXEC', 'exit code 203: '],
  ['exited, status=0/SUCCESS', undefined],
  ['exited, status=137/n/a', undefined],
  ['killed, status=9/KILL', undefined],
])('a start that ends with code=%s and no fatal line is the crash: %s', (end, crash) => {
  const [start, exit] = ['Starting etcd.service', `etcd.service: Main process exited, code=${end}`];
  expect(crashAfterStart([start, exit, start])).toEqual(crash && expect.stringContaining(crash));
  expect(crashAfterStart([exit, start])).toBeUndefined();
});

test('a panic is not that of etcd if systemd starts it directly, and sees no exit', () => {
  const lines = ['Starting etcd.service...', 'panic: x'];
  expect(crashAfterStart(lines, true)).toBeUndefined();
  expect(crashAfterStart(lines, false)).toBe('panic: x');
  expect(crashAfterStart([...lines, exited('code=exited, status=2')], true)).toContain('panic: x');
  expect(crashAfterStart([...lines, clean, revived], true)).toBe('panic: x');
});

test('a start that is killed and replaced is a crash, but the kill before it is not', () => {
  const start = 'Starting etcd.service...';
  const term = exited('code=killed, status=15/TERM');
  expect(crashAfterStart([clean, start, killed, revived, start])).toContain('exit code 137');
  expect(crashAfterStart(['Started etcd.service.', killed, revived, start])).toBeUndefined();
  expect(crashAfterStart([killed, revived, start, term, start])).toBeUndefined();
});

test('a start that runs out of memory is a crash', () => {
  const lines = [
    'Starting etcd.service...',
    killed,
    "etcd.service: Failed with result 'oom-kill'.",
  ];
  expect(crashAfterStart(lines, true)).toContain('out of memory');
});
