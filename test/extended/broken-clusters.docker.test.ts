import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Diagnosis } from '../../src/diagnosis/diagnose.ts';
import {
  type BreakableCluster,
  breakableClusters,
  damage,
} from '../fixtures/docker/breakable-cluster.ts';
import { drill } from '../fixtures/drill.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

// Each test breaks the cluster further.
describe.for(Object.entries(breakableClusters))('on %s', ([, start]) => {
  const folder = temporaryFolder();
  let cluster: BreakableCluster;
  beforeAll(async () => void (cluster = await start('broken')), 600_000);
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
    folder[Symbol.dispose]();
  });
  const here = (...words: string[]) => drill(words, { env: cluster.env, cwd: folder.path });

  /** What `attach` says, and what `diagnose` finds with the file that it saved. */
  async function look(file: string) {
    const attached = await here('attach', ...cluster.found, '--save', join(folder.path, file));
    expect(attached.exitCode, attached.stderr).toBe(0);
    const { stdout, stderr, exitCode } = await here('diagnose', '--quick', '--json', '--on', file);
    expect(exitCode, stderr).toBe(1);
    const { findings } = JSON.parse(stdout) as Diagnosis;
    const failures = findings.filter(({ rule }) => rule === 'unhealthy-member');
    return {
      attached: attached.stdout.replaceAll(/\s+/g, ' '),
      codes: failures.map(({ code, member }) => [member, code].join(' ').trim()),
      failures,
    };
  }

  async function breakMember(name: string, script: string): Promise<void> {
    await cluster.stop(name);
    await cluster.inData(name, script);
    await cluster.start(name);
  }

  test('a stopped member only needs a start', async () => {
    const [, , third] = cluster.names;
    await cluster.stop(third);
    const { attached, codes, failures } = await look('stopped.yaml');
    expect(attached).toContain('with 3 members, 1 down');
    expect(codes).toEqual([`${third} stopped`]);
    expect(failures[0]?.commands).toEqual([
      expect.stringMatching(/docker start|systemctl restart/),
    ]);
  });

  test('a member with a damaged log shows its exit, and must be replaced', async () => {
    const [, , third] = cluster.names;
    await breakMember(third, damage.log);
    const { attached, codes, failures } = await look('our cluster.yaml');
    expect(codes).toEqual([`${third} damaged-log`]);
    for (const said of [attached, failures[0]?.why]) expect(said).toMatch(/Exit code [12]: .*wal/);
    expect(attached).toContain(`drill replace ${third} --on `);
    expect(failures[0]?.commands).toEqual([`drill replace ${third} --on 'our cluster.yaml'`]);
  });

  test('two members without their disks need a restore', async () => {
    const [first, second, third] = cluster.names;
    await breakMember(third, damage.empty);
    await breakMember(second, damage.empty);
    const { attached, codes, failures } = await look('majority.yaml');
    expect(codes).toEqual([`${second} lost-data`, `${third} lost-data`, 'majority-lost']);
    expect(attached).toMatch(new RegExp(`${first} \\S+ etcd 3`));
    expect(attached).toMatch(/Exit code 1: .*has already been bootstrapped/);
    expect(failures.at(-1)?.commands).toEqual([
      'drill rescue --on majority.yaml --to backups',
      'drill restore backups --on majority.yaml',
    ]);
  });

  test('a cluster whose members are all down is found', async () => {
    const [first, second, third] = cluster.names;
    for (const name of [third, second, first]) await cluster.stop(name);
    const { attached, codes } = await look('down.yaml');
    expect(attached).toContain('with 3 members, 3 down');
    expect(codes).toEqual([
      `${first} stopped`,
      `${second} lost-data`,
      `${third} lost-data`,
      'majority-lost',
    ]);
  });
});
