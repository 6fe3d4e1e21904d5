import { globSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openClient } from '../../src/etcd/client.ts';
import type { Request } from '../../src/record/history/operation.ts';
import { startComposeProject } from '../fixtures/docker/compose-project.ts';
import { drill, startDrill } from '../fixtures/drill.ts';
import { keysIn } from '../fixtures/keys-in.ts';
import { temporaryFolder } from '../fixtures/snapshots.ts';
import { until } from '../fixtures/until.ts';

const name = 'drill-test-moment';
const keys = Array.from({ length: 20 }, (_, at) => `app/${10 + at}`);

test(
  'the moment before a deletion is restored, although drill is killed; and then the newest one',
  { timeout: 400_000 },
  async () => {
    using folder = temporaryFolder();
    const options = { cwd: folder.path };
    await using project = await startComposeProject(name);
    const succeed = async (...words: string[]): Promise<string> => {
      const { exitCode, stdout, stderr } = await drill([...words, '--on', 'prod.yaml'], options);
      expect(exitCode, stdout + stderr).toBe(0);
      return stdout + stderr;
    };
    const perform = async (request: Request): Promise<number> => {
      await using client = openClient(await project.targetOf('etcd1'));
      const outcome = await client.perform(request, { deadlineMs: 10_000 });
      if (outcome.status !== 'ok') throw new Error(outcome.error.message);
      return outcome.result.revision;
    };
    const served = async () => {
      await using client = openClient(await project.targetOf('etcd2'));
      return await keysIn(client);
    };
    const catchUp = () => succeed('backup', '--incremental', '--to', 'backups');
    await drill(['attach', `compose:${name}`, '--save', 'prod.yaml'], options);
    await catchUp();
    for (const key of keys) await perform({ kind: 'put', key, value: 'v' });
    const before = `${(await perform({ kind: 'delete', key: 'app/', end: 'app0' })) - 1}`;
    await catchUp();

    const refused = await drill(['restore', 'backups', '--on', 'prod.yaml', '--yes'], options);
    expect(refused.exitCode).toBe(3);
    expect(refused.stderr).toContain(`deleted 20 keys under app/; \`--until ${before}\` has them`);
    expect(refused.stderr).toContain(`(\`--until ${before}\`), with 20 keys`);
    const plan = await succeed('restore', 'backups', '--until', before);
    expect(plan).toContain('The folder has 1 later revision');
    expect(plan).toMatch(/drill restore backups\/moments\/etcd-\w+-r\d+\.db --on prod.yaml --yes/);

    await using killed = startDrill(
      ['restore', 'backups', '--until', before, '--on', 'prod.yaml', '--yes'],
      options,
    );
    await until('the outage', 120_000, () => killed.says('Stop') || undefined, 10);
    killed.signal('SIGKILL');
    await killed.ended;
    expect(await succeed('restore', 'backups', '--yes')).toContain('goes on');
    expect(await served()).toEqual(keys);
    expect(globSync(join(folder.path, 'backups/moments/*.db'))).toHaveLength(2);

    expect(await catchUp()).toContain('because the cluster was restored or emptied');
    await perform({ kind: 'put', key: 'saved', value: 'v' });
    await catchUp();
    await perform({ kind: 'put', key: 'unsaved', value: 'v' });
    await succeed('restore', 'backups', '--yes');
    expect(await served()).toEqual([...keys, 'saved']);
  },
);
