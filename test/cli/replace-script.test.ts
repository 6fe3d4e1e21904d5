import { execa } from 'execa';
import { expect, onTestFinished, test, vi } from 'vitest';
import { replaceScript } from '../../src/cli/replace-script.ts';

/** Runs the script with a drill that notes its arguments, and exits with the code for that command. */
async function run(codes: { readonly replace: number; readonly diagnose: number }) {
  vi.stubEnv('DRILL_COMMAND', 'drill');
  onTestFinished(() => void vi.unstubAllEnvs());
  const removal = { title: 'Remove m3', client: { script: ['echo removed >&2'] } };
  const lines = replaceScript([], [removal], '/our cluster.yaml', () => 'drill replace m3');
  const drill = `drill() { echo "$1 $4" >&2; [ $1 = replace ] && return ${codes.replace}; return ${codes.diagnose}; }`;
  const { exitCode, stderr } = await execa('sh', ['-c', [drill, ...lines].join('\n')], {
    reject: false,
  });
  return { exitCode, ran: stderr.split('\n').map((line) => line.trim()) };
}

test('the script removes no member if the voters differ by the time it runs', async () => {
  expect(await run({ replace: 3, diagnose: 0 })).toEqual({ exitCode: 3, ran: ['replace'] });
});

test.for([0, 1, 2])('the script ends with the exit code %i of `diagnose`', async (diagnose) => {
  expect(await run({ replace: 0, diagnose })).toEqual({
    exitCode: diagnose,
    ran: ['replace', 'removed', 'diagnose /our cluster.yaml'],
  });
});
