import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { lacksOfSettings } from '../../../src/cluster/attached/limits.ts';
import {
  forcedStart,
  isSurelyForced,
  mayStartOtherwise,
  nextInvocationOf,
  printUnitStart,
  unitStartOf,
} from '../../../src/cluster/attached/unit-start.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

/** The lines, by their first word, for a unit with these properties, and this text in the file `env`. */
function printedFor(
  properties: readonly string[],
  env = '',
  first = ':',
): (kind: string) => string[] {
  using folder = temporaryFolder();
  writeFileSync(join(folder.path, 'env'), env);
  const script = `mkdir wrapper new; touch new/env; touch -d @1000 new; mv new moved
echo 'exec etcd' >script; echo '#!/bin/sh' >wrapper/etcd; chmod +x script wrapper/etcd; cp /bin/true etcd
ln -s env link; ln -s . current; echo ETCD_NAME=m2 >'m 2'; touch -d @1000 unit env script; pid=$$
systemctl() { cat <<END | grep "^\${3-none}="
${properties.join('\n')}
END
}; ${first}; ${printUnitStart}`;
  const { stdout } = spawnSync('sh', ['-c', script], {
    cwd: folder.path,
    env: {
      ...process.env,
      APP: folder.path,
      HOME: folder.path,
      START: 'sh script *',
      SPACED: 'm 2',
    },
    encoding: 'utf8',
  });
  return (kind) =>
    stdout
      .split('\n')
      .flatMap((line) => (line.startsWith(`${kind} `) ? line.slice(kind.length + 1) : []));
}

const starts = (program: string, words = ''): string =>
  `ExecStart={ path=${program} ; argv[]=${program} ${words} ; ignore_errors=no ; pid=0 }`;
const reads = (file: string): string => `EnvironmentFiles=$PWD/${file} (ignore_errors=yes)`;
const etcd = starts('$PWD/etcd', String.raw`\$ARGS`);
const script = starts('$PWD/script');

const loaded = 'DropInPaths=$PWD/u.d/z.conf';
const prepared = script.replace('ExecStart', 'ExecStartPre');

const onLinux = test.runIf(process.platform === 'linux');

onLinux.for([
  [[etcd, reads('env')], 1],
  [[etcd, 'FragmentPath=$PWD/unit', 'DropInPaths=$PWD/gone $PWD/env'], 2],
  [[script], 1],
  [[etcd, starts('/bin/true').replace('ExecStart', 'ExecStartPre'), prepared], 1],
  [[starts('$PWD/wrapper/etcd')], 1],
  [[starts('/bin/sh', '$PWD/script --data-dir $PWD $PWD/etcd')], 1],
  [[starts('/bin/sh', '-c . $PWD/env; etcd --cert-file $PWD/unit >> $PWD/unit')], 1],
  [[starts('/bin/sh', 'etcd'), 'WorkingDirectory=$PWD/wrapper'], 1],
  [[starts('/bin/sh', '-c cd wrapper && ./etcd')], 1],
  [[starts('/bin/sh', String.raw`-c exec \${APP}/script`)], 1],
  [[starts('/bin/sh', String.raw`-c exec "\$APP"/scr\${UNSET}ipt`)], 1],
  [[starts('/bin/sh', String.raw`-c exec \${APP:-/opt}/\${UNSET:-wrapper}/etcd`)], 1],
  [[starts('/bin/sh', String.raw`-c DIR=\$APP/wrapper; exec \$DIR/etcd`)], 1],
  [[starts('/bin/sh', String.raw`-c exec \$UNSET \${OPEN \$\$`)], 0],
  [[starts('/bin/sh', '-euo pipefail $PWD/script')], 1],
  [[starts('/bin/sh', '-c ~/wrapper/etcd>env 2>&1')], 1],
  [[starts('/bin/sh', '-c start.sh -log $PWD/env')], 0],
  [[starts('/bin/sh', String.raw`-c exec \$START`)], 1],
  [[starts('/bin/sh', String.raw`-c . "\$SPACED"`)], 1],
  [[script, reads('env')], 2],
  [[script, reads('link')], 3],
  [[script, reads('current/env')], 3],
  [[script, reads('moved/env')], 3],
] as const)('dates the files of %j whatever dates they have', ([unit, count]) => {
  const times = printedFor(unit)('changed');
  expect(times.filter((seconds) => Number(seconds) > 1000)).toHaveLength(count);
});

const running = {
  command: ['etcd', '--data-dir', '/a b'],
  environment: ['ETCD_NAME=m1'],
};
const args = `ARGS=--data-dir '/a b'\n`;

onLinux.for([
  ['same', [etcd, reads('env')], `${args}ETCD_NAME=m1`],
  ['same', [etcd, reads('env')], `# it's\n${args};ETCD_A=b\r\n ETCD_NAME = "m1" \r\nOTHER=1`],
  ['same', [etcd, reads('env')], `${args}ETCD_NAME=m\\\n1\nNOTE='\nETCD_A=b'`],
  ['same', [etcd, 'Environment=ETCD_NAME=m1 "ARGS=--data-dir /a b"', reads('gone')], ''],
  ['same', [etcd, 'Environment=ETCD_NAME=host', reads('m 2'), reads('env')], `${args}ETCD_NAME=m1`],
  [
    'same',
    [starts('$PWD/etcd', String.raw`--data-dir /\${A} b`), reads('env')],
    'A=a\nETCD_NAME=m1',
  ],
  ['other', [etcd, 'Environment=ETCD_NAME=host', reads('env')], `${args}# ETCD_NAME=m1`],
  ['other', [etcd, reads('env'), reads('m 2')], `${args}ETCD_NAME=m1`],
  ['other', [etcd, reads('env')], `${args}ETCD_NAME=m1 # a comment`],
  ['other', [etcd, reads('env')], `${args}ETCD_NAME=m1\nETCD_FORCE_NEW_CLUSTER=true`],
  ['other', [etcd, reads('env')], 'ETCD_NAME=m1'],
  ['other', [etcd, reads('env')], args],
  [
    'same',
    [etcd, reads('env'), 'UnsetEnvironment=ETCD_A ETCD_B=2'],
    `${args}ETCD_NAME=m1\nETCD_A=1\nETCD_B=2`,
  ],
  ['other', [etcd, reads('env'), 'UnsetEnvironment=ETCD_B=3'], `${args}ETCD_NAME=m1\nETCD_B=2`],
  ['other', [etcd, reads('env'), 'NeedDaemonReload=yes'], `${args}ETCD_NAME=m1`],
  ['other', [starts('$PWD/gone')], ''],
  ['other', [], ''],
  ['other', [etcd, reads('env')], `${args}ETCD_NAME=m1\nETCD_DATA_DIR=`],
  ['other', [script, reads('gone').replace('=yes', '=no')], ''],
  [
    undefined,
    [starts('$PWD/etcd', String.raw`--data-dir \${STATE_DIRECTORY}`), reads('env')],
    'ETCD_NAME=m1',
  ],
  ['other', [starts('/bin/sh', '-c exec etcd'), reads('gone')], ''],
  [undefined, [starts('/bin/sh', '-c exec etcd'), reads('env')], 'ETCD_NAME=m1'],
  [undefined, [starts('/bin/sh', '-c ETCD_NAME=m1 etcd')], ''],
  [undefined, [starts('/bin/sh', '$PWD/script')], ''],
  [undefined, [script], ''],
  [undefined, [prepared, etcd, reads('env')], `${args}ETCD_NAME=m1`],
  ['other', [prepared, etcd, reads('env')], args],
] as const)('the next start is %s with %j and %j', ([expected, unit, env]) => {
  expect(unitStartOf(printedFor(unit, env), running).nextStart).toBe(expected);
});

onLinux.for([
  [etcd, 'ETCD_FORCE_NEW_CLUSTER=true', true],
  [etcd, 'ARGS="--name m1 --force-new-cluster"', true],
  [script, 'ETCD_FORCE_NEW_CLUSTER="true"', true],
  [starts('/bin/sh', '-c exec etcd --force-new-cluster'), '', true],
  [starts('/bin/true', '-c2 -n0 -- etcd --force-new-cluster'), '', true],
  [starts('/usr/bin/env', 'ETCD_FORCE_NEW_CLUSTER=true etcd'), '', true],
  [starts('$PWD/script', '--force-new-cluster'), '', true],
  [`${etcd}\nNeedDaemonReload=yes`, 'ETCD_FORCE_NEW_CLUSTER=1', true],
  [starts('/bin/true', '-c2 -n0 etcd'), '', false],
  [etcd, 'ETCD_FORCE_NEW_CLUSTER=false', false],
  [etcd, '#ETCD_FORCE_NEW_CLUSTER=true', false],
] as const)('a restart of %s with %s in its file is refused: %s', ([unit, env, isRefused]) => {
  const next = nextInvocationOf(printedFor([unit, reads('env')], env));
  const { stop = '' } = lacksOfSettings({ command: ['etcd'], environment: [] }, 3, next);
  expect(stop.includes('its next start has `--force-new-cluster`')).toBe(isRefused);
});

onLinux.for([
  ['exec etcd --force-new-cluster', 1000, true],
  ['exec etcd --force-new-cluster=true --name m1', 1000, true],
  ['export ETCD_FORCE_NEW_CLUSTER="true"', 1000, true],
  ['force-new-cluster: true', 1000, true],
  ['force-new-cluster: yes', 1000, true],
  ['force-new-cluster: On', 1000, true],
  ['force-new-cluster: off', 1000, false],
  ['force-new-cluster: false', 1000, false],
  ['exec etcd --force-new-cluster=false', 1000, false],
  ['exec etcd --name ${POD##*-} --force-new-cluster', 1000, true],
  ['echo "member #1"; exec etcd --force-new-cluster', 1000, true],
  ['exec etcd --name "m1" # --force-new-cluster', 1000, false],
  ['  ## exec etcd --force-new-cluster', 1000, false],
  ['; ARGS=--force-new-cluster', 1000, false],
  ['exec etcd --force-new-cluster="$FORCE"', 1000, true],
  ['exec etcd --name "m1" # never add "--force-new-cluster"', 1000, false],
  ['ARGS="--name m#1 --force-new-cluster"', 1000, true],
  ['"force-new-cluster": true', 1000, true],
  ['exec etcd # --force-new-cluster', 1000, false],
  ['[ ! -e restored ] || exec etcd --force-new-cluster', 2 ** 32, false],
] as const)('a script with %s, started at %d, forces a new cluster: %s', ([text, since, is]) => {
  const printed = printedFor([script], text, `cp env script; echo started ${since}`);
  expect(nextInvocationOf(printed).command.includes('--force-new-cluster')).toBe(is);
});

const dormant = 'if [ -e restored ]; then exec etcd --force-new-cluster; fi';
const old = (paths: string): string => `touch -d @1000 ${paths}`;

onLinux.for([
  [dormant, 'chmod 700 app/script', false],
  [dormant, 'chmod 700 app', false],
  ['[ -e restored ] && ARGS=--force-new-cluster', 'chmod 700 app/script', false],
  ['exec etcd ${RESTORED:+--force-new-cluster}', 'chmod 700 app/script', false],
  [dormant, 'echo >>app/script; chmod 700 app/script', true],
  [dormant, 'cp -p app/script next; mv next app/script', true],
  [dormant, 'touch -d @9000 app; chmod 700 app/script', true],
  [dormant, 'mv app next; mv next app', true],
  ['exec etcd --force-new-cluster # if needed', `cp env app/script; ${old('app/script')}`, true],
] as const)('a script with `%s` forces a new cluster after `%s`: %s', ([text, change, is]) => {
  const install = `mkdir app; install env app/script; ${old('app/script app .')}`;
  const printed = printedFor(
    [starts('$PWD/app/script')],
    text,
    `${install}; ${change}; echo started 2000`,
  );
  expect(nextInvocationOf(printed).command.includes('--force-new-cluster')).toBe(is);
});

onLinux.for([
  ['exec etcd --force-new-cluster', true],
  ['exec etcd --force-new-cluster=$FORCE', false],
  [dormant, false],
] as const)('an edited unit names an older script with `%s`, which forces: %s', ([text, is]) => {
  const unit = [script, 'FragmentPath=$PWD/unit'];
  // The clock of the files: no test can set their change time back.
  const stat = `stat() { case $* in *%Z*unit) echo 9000 ;; *'%Y %Z'*) echo 1000 1000 ;; *) echo 1000 ;; esac; }`;
  const printed = printedFor(unit, text, `cp env script; ${stat}; echo started 2000`);
  expect(nextInvocationOf(printed).command.includes('--force-new-cluster')).toBe(is);
});

onLinux.for([
  [[script, reads('env')], 'ARGS=--force-new-cluster', '', true],
  [[script, reads('e*v')], 'ARGS=--force-new-cluster', '', true],
  [[script, loaded], '', 'Environment=ARGS=--force-new-cluster', true],
  [[etcd], 'force-new-cluster: true', "ExecStart=etcd --config-file '$PWD/env'", true],
  [[etcd, loaded, 'NeedDaemonReload=yes'], '', 'Environment=ARGS=--force-new-cluster', true],
  [[etcd, loaded], '', 'Environment=UNUSED=--force-new-cluster', false],
  [[etcd], 'ARGS=--force-new-cluster', 'EnvironmentFile=-$PWD/env', true],
  [[etcd], 'ARGS=--force-new-cluster', '  EnvironmentFile = $PWD/env', true],
  [[etcd], 'force-new-cluster: true', 'ExecStart=etcd --config-file $PWD/env', true],
  [[etcd], 'force-new-cluster: false', 'ExecStart=etcd --config-file $PWD/env', false],
  [[etcd], 'force-new-cluster: true', '#ExecStart=etcd --config-file $PWD/env', false],
  [[etcd], '', ';Environment=ARGS=--force-new-cluster', false],
  [[etcd, reads('env')], 'UNUSED=--force-new-cluster', '', false],
] as const)('%j with %j and the drop-in %j forces a new cluster: %s', ([unit, env, dropIn, is]) => {
  const first = `unit=u; mkdir u.d; printf %s "${dropIn}" >u.d/z.conf; echo started 1000`;
  const printed = printedFor([...unit, 'UnitPath=/none $PWD'], env, first);
  expect(nextInvocationOf(printed).command.includes('--force-new-cluster')).toBe(is);
});

onLinux.for([
  ['/srv/a b', ['/srv/a b']],
  ['!/usr', ['/usr']],
  ['!/missing', ['/']],
  ['', []],
] as const)('a unit with the working directory %j starts in %j', ([value, folders]) => {
  expect(printedFor([etcd, `WorkingDirectory=${value}`], '')('enters')).toEqual(folders);
});

test.for([
  [{ nextStart: 'other' }, true],
  [{ nextStart: 'same', unitChangedAtMs: 60_000 }, false],
  [{ unitChangedAtMs: 60_000 }, true],
  [{ unitChangedAtMs: 11_000 }, false],
] as const)('an etcd that started at 10 s, with %j, may start otherwise: %s', ([unit, may]) => {
  expect(mayStartOtherwise({ ...unit, startedAtMs: 10_000 })).toBe(may);
});

onLinux('a script of `ExecStartPre` may force a new cluster', () => {
  const unit = [etcd, starts('/bin/sh', '$PWD/env').replace('ExecStart', 'ExecStartPre')];
  const forces = (value: string) =>
    printedFor(unit, `echo ETCD_FORCE_NEW_CLUSTER=${value} >generated`)('forces');
  expect(forces('true')).not.toEqual([]);
  expect(forces('false')).toEqual([]);
});

onLinux('a new drop-in of a template counts for its instances', () => {
  const first = `unit=u@m1.service; mkdir u@.service.d; echo Environment=ARGS=--force-new-cluster >u@.service.d/z.conf; echo started 1000`;
  const printed = printedFor([etcd, 'UnitPath=/none $PWD'], '', first);
  expect(nextInvocationOf(printed).command).toContain('--force-new-cluster');
});

test.for([
  ['252 (252.39-1)', []],
  ['254', ['ETCD_B=2']],
] as const)('a comment that ends with a backslash leaves systemd %s with %j', ([version, left]) => {
  const lines: Record<string, string[]> = {
    systemd: [version],
    reads: ['#ETCD_A=1,\\', 'ETCD_B=2'],
  };
  expect(nextInvocationOf((kind) => lines[kind] ?? []).environment).toEqual(left);
});

onLinux('dates the folder of drop-ins, from which one may have been removed', () => {
  const first = 'unit=u; mkdir u.d; touch -d @4000000000 u.d';
  const dateWith = (env: string) =>
    unitStartOf(printedFor([etcd, reads('env'), 'UnitPath=$PWD'], env, first), {
      ...running,
      environment: [],
    }).unitChangedAtMs;
  expect(dateWith(`${args}ETCD_NAME=other`)).toBe(4e12);
  expect(dateWith(args)).toBeLessThan(4e12);
});

onLinux('a line break in a variable is no change', () => {
  const printed = printedFor([etcd, reads('env')], `${args}ETCD_CORS="a,\n b"`);
  const environment = ['ETCD_CORS=a,  b'];
  expect(unitStartOf(printed, { ...running, environment }).nextStart).toBe('same');
});

test('a suspicion of `--force-new-cluster` is no certainty', () => {
  const environment = ['ETCD_FORCE_NEW_CLUSTER=true'];
  expect(isSurelyForced({ command: ['etcd'], environment })).toBe(true);
  expect(isSurelyForced({ command: ['etcd'], environment: [] })).toBe(false);
  expect(isSurelyForced({ ...forcedStart })).toBe(false);
});
