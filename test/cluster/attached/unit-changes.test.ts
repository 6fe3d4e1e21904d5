import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { unitChanges } from '../../../src/cluster/attached/unit-changes.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

/** The number of times printed for a unit with these properties, and a process with these settings. */
function timesFor(properties: string, env = {}, flags: readonly string[] = []): number {
  using folder = temporaryFolder();
  const script = `printf '#!/bin/sh\\netcd --debug' >script; touch -d @1000 unit env script
mkdir new; touch new/env; touch -d @1000 new; mv new moved
ln -s env link; ln -s . current; echo ETCD_NAME=m1 >named; pid=$$; unit=no-such.service
systemctl() { echo "${properties}" | grep -E "^($(echo "$*" | tr ' ' '|'))="; }; ${unitChanges}`;
  const { stdout } = spawnSync('sh', ['-c', script, 'etcd', ...flags], {
    cwd: folder.path,
    env: { PATH: process.env['PATH'], ...env },
    encoding: 'utf8',
  });
  expect(stdout).toMatch(/^(?:changed \d{10}\n)*$/);
  return stdout.split('\n').length - 1;
}

const onLinux = test.runIf(process.platform === 'linux');

onLinux.each([
  ['EnvironmentFiles=$PWD/env (ignore_errors=yes)', 1],
  ['FragmentPath=$PWD/unit\nDropInPaths=$PWD/gone $PWD/env', 2],
  ['ExecStart={ path=$PWD/script ; argv[]=run --data-dir $PWD --cert-file $PWD/env }', 1],
  ['ExecStart={ path=/bin/sh ; argv[]=/bin/sh $PWD/script }', 1],
  ['EnvironmentFiles=$PWD/link (ignore_errors=no)', 2],
  ['EnvironmentFiles=$PWD/current/env (ignore_errors=no)', 2],
  ['EnvironmentFiles=$PWD/moved/env (ignore_errors=no)', 2],
  ['ExecStart={ path=$PWD/gone ; argv[]=$PWD/gone }', 1],
  ['NeedDaemonReload=yes', 1],
  ['NeedDaemonReload=no', 0],
])('tells when a unit with %j was changed, even if its files have old dates', (unit, count) => {
  expect(timesFor(unit)).toBe(count);
});

const gone = 'EnvironmentFiles=$PWD/gone (ignore_errors=yes)';

onLinux.each([
  [gone, 2],
  ['', 1],
  [`${gone}\nEnvironment=A=b ETCD_NAME=m1`, 0],
  [`${gone}\nEnvironmentFiles=$PWD/named`, 1],
])('looks at the folders of %j only if a variable comes from nowhere', (unit, count) => {
  expect(timesFor(unit, { ETCD_NAME: 'm1' })).toBe(count);
});

onLinux.each([
  ['ExecStart={ path=/bin/sh ; argv[]=etcd }', 1],
  ['ExecStart={ path=/bin/sh ; argv[]=etcd --debug=true }', 0],
  ['ExecStart={ path=$PWD/script }', 1],
])('looks at the folder of drop-ins of %j only if a flag comes from nowhere', (unit, count) => {
  expect(timesFor(unit, {}, ['--debug'])).toBe(count);
});
