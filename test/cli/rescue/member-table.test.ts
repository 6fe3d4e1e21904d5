import { expect, test } from 'vitest';
import { judge } from '../../../src/backup/rescue/judge/judge.ts';
import { readDatabase } from '../../../src/backup/rescue/read-database.ts';
import { memberRows } from '../../../src/cli/rescue/member-table.ts';
import { goldenSnapshot, temporaryFolder, written } from '../../fixtures/snapshots.ts';

/** What `rescue` says about a database that lacks the buckets and records with these names. */
async function databaseWithout(...names: string[]): Promise<string | undefined> {
  using folder = temporaryFolder();
  let text = goldenSnapshot('3.5.35').subarray(0, -32).toString('latin1');
  for (const name of names) text = text.replaceAll(name, `${name.slice(0, -1)}z`);
  const database = await readDatabase('m1', written(folder.path, Buffer.from(text, 'latin1')));
  const evidence = { folders: [{ name: 'm1', database }], backups: [] };
  return memberRows({ ...evidence, unread: [], judgement: judge(evidence) }, [])[0]?.database;
}

test('a database without a keyspace is damaged only if it has applied entries', async () => {
  expect(await databaseWithout('key', 'consistent_index')).toBe('empty, as on a new disk');
  expect(await databaseWithout('key')).toMatch(/^damaged: it has no bucket `key`/);
});
