import { mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, test } from 'vitest';
import type { Rescued } from '../../src/backup/rescue/rescue.ts';
import { openClient } from '../../src/etcd/client.ts';
import type { Request } from '../../src/record/history/operation.ts';
import { startComposeProject } from '../fixtures/docker/compose-project.ts';
import { docker } from '../fixtures/docker/docker.ts';
import { drill } from '../fixtures/drill.ts';
import { keysIn } from '../fixtures/keys-in.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';

const on = ['--on', 'prod.yaml'];

test(
  'a cluster that drill has restored is backed up, recovered and rescued at its high revisions',
  { timeout: 500_000 },
  async () => {
    using folder = temporaryFolder();
    const cwd = folder.path;
    const ending = async (code: number, ...words: string[]): Promise<string> => {
      const { exitCode, stdout, stderr } = await drill(words, { cwd });
      expect(exitCode, stdout + stderr).toBe(code);
      return stdout;
    };
    const rescue = async (code: number, ...words: string[]) =>
      JSON.parse(await ending(code, 'rescue', '--json', ...words)) as Rescued;
    await using project = await startComposeProject('drill-test-rescue-restored');
    const perform = async (request: Request): Promise<number> => {
      await using client = openClient(await project.targetOf('etcd1'));
      const outcome = await client.perform(request, { deadlineMs: 30_000 });
      return outcome.status === 'ok' ? outcome.result.revision : expect.unreachable(outcome.status);
    };
    const put = (key: string) => ({ kind: 'put', key, value: key }) as const;
    await ending(0, 'attach', 'compose:drill-test-rescue-restored', '--save', 'prod.yaml');
    await perform(put('early'));
    await ending(0, 'backup', ...on, '--to', 'backups');
    await perform(put('late'));
    await ending(0, 'restore', 'backups', ...on, '--yes');

    const aside = basename(
      (await project.inVolume('etcd1', 'echo /data/etcd/member.before-*')).trim(),
    );
    for (const name of project.names) {
      mkdirSync(join(cwd, name));
      await docker(['cp', `${project.containerOf(name)}:/data/etcd/${aside}`, join(cwd, name)]);
    }
    const before = await rescue(
      0,
      ...project.names.map((name) => join(name, aside)),
      '--to',
      'before',
    );
    await ending(
      0,
      'recover',
      ...on,
      '--from',
      before.path,
      '--prefix',
      '',
      '--other-cluster',
      '--yes',
    );

    const revision = await perform({
      kind: 'txn',
      compare: [],
      success: [put('a'), put('b')],
      failure: [],
    });
    expect(revision).toBeGreaterThan(3e12);
    expect(await ending(0, 'backup', ...on, '--to', 'later')).toContain(`-r${revision}.db`);
    await ending(0, 'backup', 'verify', 'later');
    await perform({ kind: 'delete', key: 'a', end: 'c' });
    expect(await ending(0, 'recover', ...on, '--prefix', '')).toContain(`--revision ${revision}`);
    await ending(0, 'recover', ...on, '--prefix', '', '--revision', `${revision}`, '--yes');
    await using client = openClient(await project.targetOf('etcd1'));
    expect(await keysIn(client)).toEqual(['a', 'b', 'early', 'late']);

    await project.compose('kill');
    expect((await rescue(0, ...on, '--to', 'rescued')).manifest.keys).toBe(4);
    const past = await rescue(0, ...on, '--to', 'later', '--until', `${revision + 1}`);
    expect(past.manifest).toMatchObject({ revision: revision + 1, keys: 2 });
  },
);
