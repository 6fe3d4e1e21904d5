import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { drillHere } from '../fixtures/drill.ts';
import { temporaryFolder, written } from '../fixtures/snapshots.ts';

const folder = temporaryFolder();
beforeAll(async () => {
  written(folder.path, (await drillHere(['completion', 'bash'])).stdout, '.completion');
  written(folder.path, '', 'very old.db');
});
afterAll(() => folder[Symbol.dispose]());

/** Calls the function as bash does for a Tab at the end of the line. `no files` stands for its call of `compopt`. */
function offered(line: string): string[] {
  const script = `source .completion
    compopt() { echo 'no files'; }
    COMP_LINE=$1 COMP_POINT=\${#1} COMP_WORDS=("\${@:2}") COMP_CWORD=$(($# - 2))
    _drill drill "\${@: -1}" "\${@: -2:1}"
    printf '%s\n' "\${COMPREPLY[@]}"`;
  const words = `drill ${line}`.split(/ |([=:])/).filter((word) => word !== undefined);
  const printed = execFileSync('bash', ['-c', script, 'bash', `drill ${line}`, ...words], {
    cwd: folder.path,
    encoding: 'utf8',
  });
  return printed.split('\n').filter(Boolean);
}

test.each([
  ['diag', ['diagnose']],
  ['he', ['help']],
  ['help diag', ['diagnose']],
  ['--v', ['--version']],
  ['fault ', ['inject', 'list', 'heal']],
  ['fault inject disk-st', ['disk-stall']],
  ['fault inject kill --target fo', ['follower']],
  ['train lost', ['lost-quorum']],
  ['rescue m1 --etcd-', ['--etcd-program']],
  ['gameday schedule --as ', ['systemd', 'cron']],
  ['gameday schedule --as=c', ['cron']],
  ['run --members ', []],
  ['completion z', ['zsh']],
  ['nonsense --', []],
])('`drill %s` offers %j, and no files', (line, words) => {
  expect(offered(line)).toEqual(['no files', ...words]);
});

test.each([
  ['run kill --short leader-tr', ['leader-transfer']],
  ['restore ver', ['verify', 'very old.db']],
  // Without a match, bash completes files.
  ['restore --yes ver', []],
  ['restore verify ver', []],
  ['fault heal disk-st', []],
  ['run --output kil', []],
  ['run --etcd dir:kil', []],
])('`drill %s` offers %j, or files', (line, words) => {
  expect(offered(line)).toEqual(words);
});

test('another shell is refused', async () => {
  expect(await drillHere(['completion', 'fish'])).toEqual({
    exitCode: 3,
    stdout: '',
    stderr: 'drill: There is no completion for the shell `fish`. Choose bash or zsh.',
  });
});
