import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { readUnit } from '../../../src/cluster/external/systemd-unit.ts';
import { readUnitChanges, type UnitChanges } from '../../../src/cluster/external/unit-changes.ts';
import { withFlags } from '../../../src/etcd/settings.ts';
import { temporaryFolder } from '../../fixtures/snapshots.ts';

/** A host with the unit `etcd.service` and these other files; `~` is their folder. */
function hostWith(unit: string, files: Record<string, string> = {}) {
  const folder = temporaryFolder();
  for (const [name, text] of Object.entries({ ...files, 'etcd.service': unit }))
    writeFileSync(join(folder.path, name), `${text.replaceAll('~', folder.path)}\n`);
  const systemctl = 'systemctl() { echo "# $PWD/$2"; cat "$2"; }';
  const run = async (script: string) =>
    execFileSync('sh', ['-c', `${systemctl}; ${script}`], { cwd: folder.path, encoding: 'utf8' });
  return Object.assign(folder, { run });
}

test('reads the last command of a unit, with its variables', async () => {
  using host = hostWith(
    String.raw`Environment="NAME=a b" ARGS=--old
EnvironmentFile=-~/%N.env
EnvironmentFile=-~/gone
ExecStart=/bin/false
ExecStart=
ExecStart=-/usr/bin/etcd \
  # --force-new-cluster \
  --name "$NAME" $ARGS`,
    { 'etcd.env': '; ARGS=--no\nARGS="--pre-vote \\\n --log-level=warn"\n#NAME=c' },
  );
  const { command, files } = await readUnit('etcd.service', host.run);
  expect(command).toEqual(['/usr/bin/etcd', '--name', 'a b', '--pre-vote', '--log-level=warn']);
  expect(files.map((file) => file.split('/').at(-1))).toEqual(['etcd.service', 'etcd.env', 'gone']);
});

const direct = 'ExecStart=/usr/bin/etcd --name %H';
const reading = `EnvironmentFile=~/env\n${direct} $ARGS`;
const scripted = 'ExecStart=/bin/sh ~/start.sh';
const [later, earlier] = [Date.now() + 600_000, Date.now() - 600_000];

describe.runIf(process.platform === 'linux')('the unit of a running etcd', () => {
  test.for<[string, string, Record<string, string>, number, Partial<UnitChanges>]>([
    ['is as it was', direct, {}, later, { isDirect: true }],
    ['was written since', direct, {}, earlier, { isDirect: true, isEdited: true }],
    ['has lost a flag', 'ExecStart=/usr/bin/etcd', {}, later, { isDirect: true, isEdited: true }],
    [
      'has the flag',
      `${direct} --force-new-cluster`,
      {},
      later,
      { isDirect: true, isEdited: true, forcedBy: 'unit' },
    ],
    [
      'has it in a variable',
      reading,
      { env: 'ARGS=--force-new-cluster' },
      later,
      { isDirect: true, isEdited: true, forcedBy: 'unit' },
    ],
    [
      'has its variable',
      reading,
      { env: 'ETCD_FORCE_NEW_CLUSTER="true"' },
      later,
      { isDirect: true, isEdited: true, forcedBy: 'unit' },
    ],
    [
      'has it in a shell',
      `ExecStart=/bin/sh -c 'cd /srv; etcd --force-new-cluster'`,
      {},
      later,
      { forcedBy: 'unit' },
    ],
    [
      'is as it was, behind a shell that only starts it',
      'ExecStart=/bin/bash -c "GOMAXPROCS=$(nproc) /usr/bin/etcd --name=m1"',
      {},
      later,
      { isDirect: true },
    ],
    [
      'has it in a new script',
      scripted,
      { 'start.sh': 'etcd --force-new-cluster' },
      earlier,
      { isEdited: true, forcedBy: 'script' },
    ],
    [
      'has it in a comment',
      scripted,
      { 'start.sh': 'etcd # --force-new-cluster' },
      earlier,
      { isEdited: true },
    ],
    [
      'has it in the script that started it',
      scripted,
      { 'start.sh': '[ -e x ] && etcd --force-new-cluster' },
      later,
      {},
    ],
  ])('%s', async ([, unit, files, startedAtMs, expected]) => {
    using host = hostWith(unit, files);
    const invocation = withFlags(['--name=m1']);
    const { program: _, ...changes } = await readUnitChanges(
      'etcd.service',
      { invocation, startedAtMs, withFile: async (next) => next },
      host.run,
    );
    expect(changes).toEqual({ isDirect: false, isEdited: false, ...expected });
  });
});
